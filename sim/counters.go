package sim

// Counters holds a simulation's cumulative statistics.
type Counters struct {
	// Messages and Bytes count traffic sent between nodes, before network faults apply.
	Messages, Bytes uint64
	// Delivered counts copies of messages that reached a process.
	Delivered uint64
	// Lost counts randomly dropped messages, including client traffic.
	Lost uint64
	// Cut counts messages dropped by a cut or partition.
	Cut uint64
	// Held counts copies of messages that were held in flight.
	Held uint64
	// Unreachable counts messages to a node that was down, did not exist, or was the sender.
	Unreachable uint64
	// Duplicated and Reordered count the messages that those chances of a [Link] have hit, including client traffic.
	// A reordered message is delayed, but not necessarily overtaken.
	Duplicated, Reordered uint64

	// Requests and Answers count client requests and responses.
	Requests, Answers uint64

	// Timers counts timers that fired, Forced those among them that were forced.
	Timers, Forced uint64

	// Syncs counts completed file and directory syncs, and FailedSyncs the injected failures among them.
	Syncs, FailedSyncs uint64
	// ReorderedSyncs counts the syncs that were due before an earlier one; see [Disk].AnyOrder.
	ReorderedSyncs uint64

	// Boots, Crashes, Pauses and Partitions count those events. A halt counts as a crash.
	Boots, Crashes, Pauses, Partitions, Wipes uint64
	// ClockChanges counts changes of nodes' clocks.
	ClockChanges uint64
	// DiskChanges counts changes of disk settings, Rots flipped bits, and Halts processes that stopped on a disk fault.
	DiskChanges, Rots, Halts uint64
	// LostBytes and TornBytes count unsynced bytes that crashes lost and corrupted. LostNames counts undone directory
	// operations, and ReturnedBytes bytes restored by undone truncations.
	LostBytes, TornBytes, LostNames, ReturnedBytes uint64
}
