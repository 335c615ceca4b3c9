package sim

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/linux/fileop"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// The interfaces between a process and the simulator are declared in raftsim/raft/nodeenv, so that a process need not
// import sim. The package comment lists the methods of Process, Env and Message.
type (
	Env            = nodeenv.Env
	Process        = nodeenv.Process
	Tunable        = nodeenv.Tunable
	Transferable   = nodeenv.Transferable
	Reconfigurable = nodeenv.Reconfigurable
	Compactable    = nodeenv.Compactable
	Boot           = nodeenv.Boot
	Message        = nodeenv.Message
	TimerID        = nodeenv.TimerID
	ClientID       = nodeenv.ClientID
	Response       = nodeenv.Response
	Timeouts       = nodeenv.Timeouts
	Change         = nodeenv.Change
	Memory         = nodeenv.Memory
)

// EventID numbers events consecutively from 1. 0 means no event.
type EventID uint64

// Range is a span of time, both ends inclusive. A Max below Min counts as Min; a
// negative end counts as 0.
type Range struct{ Min, Max time.Duration }

func (r Range) normalized() Range { return Range{max(r.Min, 0), max(r.Min, r.Max, 0)} }

// Certain is probability 1, in parts per million.
const Certain = 1_000_000

// Link configures one direction of a network link. Probabilities are in parts per million, up to [Certain].
type Link struct {
	// Latency is sampled for each message. Delivery is FIFO, except as Duplicate, Reorder and [World.SetLink] say.
	Latency Range
	// Tail delays some messages beyond Latency.
	Tail Tail
	// Loss is the chance that a message is lost.
	Loss uint32
	// Duplicate is the chance that a second copy arrives, at or after the first. It takes no bandwidth, and later
	// messages may overtake it.
	Duplicate uint32
	// Reorder is the probability that a message bypasses FIFO order. It is delayed by up to four times the link's
	// maximum latency, or up to 1 ms if that is longer. It is overtaken only if another message follows that soon.
	Reorder uint32
	// Bandwidth is the link's capacity in bytes per second; excess messages queue. 0 means unlimited.
	Bandwidth uint64
	// Some overrides the probabilities for selected messages.
	Some Some
}

// Tail is the long tail of a link's latency. As on a TCP connection, later messages wait behind a delayed one.
type Tail struct {
	// Chance is the share of messages that are delayed, in parts per million.
	Chance uint32
	// Delay is added to their latency.
	Delay Range
}

// Some selects messages on a link and overrides their fault probabilities. The zero value selects none.
type Some struct {
	// Above selects messages larger than this many bytes. Names is a space-separated list of message names; "" matches
	// all.
	Above uint32
	Names string
	// Loss, Duplicate and Reorder are as in [Link].
	Loss, Duplicate, Reorder uint32
}

// Disk configures a node's disk. If a process halts or refuses to boot after a disk fault, that counts as a crash, not
// a failure. Its page cache survives, unless Unsynced is set.
type Disk struct {
	// SyncLatency is sampled for each sync. Syncs complete in FIFO order. With AnyOrder, that order holds only per file
	// and for the directory.
	SyncLatency Range
	AnyOrder    bool
	// Full makes creates fail, and appends fail after a random prefix. Syncs, renames and removals still work.
	Full bool
	// FailSyncs makes every sync fail, with Linux semantics. The unwritten data stays readable, even by a restarted
	// process, until a power failure. Later syncs succeed without persisting it, unless it is rewritten; see
	// [wal.Rewriter].
	FailSyncs bool
	// Errors makes every operation of some other kinds fail. Scenario files set it.
	Errors fileop.Errors `json:",omitempty"`
	// Lies makes syncs succeed without persisting anything. The data stays readable until a crash, and the first sync
	// after Lies is cleared persists it. This fault is outside Raft's model.
	Lies bool
	// Crashes, if not 0, crashes the node at the start or end of a sync, chosen at random among the first Crashes such
	// points after boot. The node restarts 10 ms later, and this repeats while the field is set.
	Crashes int
	// Copied simulates restoring a backup. Setting it copies the disk. Clearing it crashes the node and restarts it
	// from the copy, which may make the node halt.
	Copied bool
	// Unsynced selects how a crash treats unsynced data and directory changes.
	Unsynced Fate
}

// Config holds the parameters of a simulation.
type Config struct {
	// Seed decides every random draw.
	Seed uint64
	// Link is the initial setting of links between nodes, and ClientLink of links between clients and nodes.
	Link       Link
	ClientLink Link
	// Disk is the initial setting of every disk.
	Disk Disk
	// POSIXDisks lets a crash do to the files of WASI and native programs whatever POSIX allows, instead of only what
	// ext4, XFS or btrfs can do. Files in a node's [wal.FS] are always subject to the strict rules.
	POSIXDisks bool
	Hooks      Hooks
	// Name returns the message name that [Some] and [World.CutSome] match. If nil, the message's Name method is used.
	Name func(Message) string
	// Memory lets disks reuse allocations. It may be nil.
	Memory *Memory
}

// Hooks observe a running simulation without changing its fingerprint. Each may be nil. A hook may inspect the World
// and call [World.Stop], [World.At], [World.Request] and [World.WakeAt]. To inject a fault, it must schedule a callback
// with [World.At].
type Hooks struct {
	// Touched is called after every event that ran a node's code, if the node is still up or is halting on a disk
	// fault.
	Touched func(id raftdef.NodeID)
	// Sent is called when a node sends a message, before network faults apply. It must not retain the message.
	Sent func(from, to raftdef.NodeID, m Message)
	// Received is called before a node handles a message. It must not retain the message.
	Received func(to, from raftdef.NodeID, m Message)
	// Requested is called before a node handles a client request. It must not retain the request.
	Requested func(to raftdef.NodeID, from ClientID, r *kv.Request)
	// Answered is called when a node responds to a client, before network faults apply. It must not retain the
	// response.
	Answered func(from raftdef.NodeID, to ClientID, r *Response)
	// Refused is called when a process rejects [World.Reconfigure], before Touched.
	Refused func(id raftdef.NodeID, change *Change, err error)
	// Booted is called after a node boots, before Touched.
	Booted func(id raftdef.NodeID)
	// Stopped is called after a node crashes or halts.
	Stopped func(id raftdef.NodeID)
	// Exited is called when a process halts or refuses to boot without a disk fault. If it returns true, the node is
	// down and the simulation continues.
	Exited func(f *Failure) bool
	// Reported receives the failures passed to [World.Report].
	Reported func(k *failure.Kind, f failure.Fields)
	// Trace is called before each event is handled. The Event value is reused.
	Trace func(e *Event)
	// Log receives the nodes' log lines. If it is nil, [Env].Logging returns false. The lines of a native host
	// that is no node have an ID above [MaxNodes].
	Log func(id raftdef.NodeID, line string)
}
