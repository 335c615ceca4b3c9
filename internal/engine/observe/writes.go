package observe

import (
	"cmp"
	"slices"

	"raftsim/internal/model/script"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
)

// Writing records that a client is about to put a unique value.
func (w *Watch) Writing(value string) {
	if w.wire != nil {
		w.wire.check.Writing(value)
	}
}

// Written records that a node has acknowledged a put, or the node to which it has redirected the request.
func (w *Watch) Written(node raftdef.NodeID, value string) {
	if server, ok := w.world.Process(node).(interface{ RedirectedWrite(string) raftdef.NodeID }); ok {
		node = cmp.Or(server.RedirectedWrite(value), node)
	}
	if w.wireShows() && !w.Capabilities().WritesOnlyAccepted {
		w.wire.check.Written(uint64(w.world.Event()), node, value)
	}
}

// WriteCommitted reports whether the wire shows that a put can be committed. known is false if it cannot show that.
func (w *Watch) WriteCommitted(value string) (committed, known bool) {
	if !w.wireShows() || w.wire.hasGroups || w.wire.sideFed {
		return false, false
	}
	return w.wire.check.Committed(value)
}

// FindsWrites reports whether acknowledged writes are being checked against the entries on the wire.
func (w *Watch) FindsWrites() bool { return w.wireShows() && w.wire.check.FindsWrites() }

// WritesGap returns the reason why [Watch.FindsWrites] is false, or "".
func (w *Watch) WritesGap() string {
	if !w.wireShows() {
		return "the messages between the nodes are not decoded"
	}
	gap := w.wire.check.WritesGap()
	numbers := func(n *Node) bool {
		server, ok := w.world.Process(n.ID).(interface{ WritesNumbers() bool })
		return ok && server.WritesNumbers()
	}
	if gap == check.ValuesHidden && slices.ContainsFunc(w.all, numbers) {
		return "client.command writes small integers, which cannot be told from the other numbers in an entry"
	}
	return gap
}

// AccountsForWrites reports whether the wire shows every acknowledged put in the committed log.
func (w *Watch) AccountsForWrites() bool { return w.FindsWrites() && w.wire.check.AccountsForWrites() }

// CheckWrites checks that the acknowledged writes are in the log, as far as the wire shows it.
func (w *Watch) CheckWrites() {
	if w.wireShows() {
		// Another group, or another RPC, may have carried a write that no append did.
		w.wire.check.CheckWrites(uint64(w.world.Event()), !w.wire.hasGroups && !w.wire.sideFed)
	}
}

// EntriesByOtherRPC reports whether a node has received entries outside AppendEntries, which weakens the checks.
func (w *Watch) EntriesByOtherRPC() bool { return w.wire != nil && w.wire.sideFed }

// PreVotes reports whether the nodes use PreVote, by their messages or else by the scenario.
func (w *Watch) PreVotes() bool {
	if w.wireShows() {
		return w.wire.preVotes
	}
	return w.Scenario.Anywhere(script.HasPreVote)
}
