package statements

import (
	"cmp"
	"math/bits"
	"slices"
	"sort"
	"strings"
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// precision is that of a printed time.
const precision = int64(time.Millisecond)

func near(a, b int64) bool { return max(a-b, b-a) <= precision }

func last[T any](list []T) (item T) {
	if len(list) > 0 {
		item = list[len(list)-1]
	}
	return item
}

func filter[S ~[]T, T any](list S, keep func(T) bool) (kept S) {
	for _, item := range list {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// A set of nodes has a bit for each, which limits the size of a cluster.
const maxNodes = 62

const everyNode = 1<<(maxNodes+1) - 2

func has(set, node int64) bool { return set>>node&1 == 1 }
func size(set int64) int64     { return int64(bits.OnesCount64(uint64(set))) }

// those returns the nodes of a set that meet a condition.
func those(set int64, meets func(node int64) bool) (subset int64) {
	for node := int64(1); node <= maxNodes; node++ {
		if has(set, node) && meets(node) {
			subset |= 1 << node
		}
	}
	return subset
}

func each(set int64, meets func(node int64) bool) bool { return those(set, meets) == set }

type message struct {
	moment
	wire.Message
	// asked is the request of a paired reply, and otherwise the message itself. raw is set for an in-process subject.
	asked  wire.Message
	raw    raftdef.Message
	name   string
	bytes  int64
	failed bool
	// expires is the index of an entry that expires sessions, or 0.
	expires int64
	// left is the time at which a message that has arrived was sent.
	left int64
}

func newMessage(at moment, w *wire.Message) *message {
	return &message{moment: at, Message: *w, asked: *cmp.Or(w.Request, w), name: w.Kind.String()}
}

// end returns the last index that an append carries, or that a reply is about.
func (m *message) end() int64    { return m.asked.Index + int64(len(m.asked.Entries)) }
func (m *message) refuses() bool { return m.Has.All(wire.HasOK) && !m.OK }

type messages []*message

var (
	appends   = []wire.Kind{wire.Append, wire.Heartbeat}
	leading   = []wire.Kind{wire.Append, wire.Heartbeat, wire.Snapshot}
	replies   = []wire.Kind{wire.AppendReply, wire.HeartbeatReply}
	campaigns = []wire.Kind{wire.Vote, wire.PreVote}
)

// link selects by sender, receiver and kind. Node 0 matches any, and so does an empty list of kinds.
func (l messages) link(from, to int64, kinds ...wire.Kind) messages {
	return filter(l, func(m *message) bool {
		return (from == 0 || int64(m.From) == from) && (to == 0 || int64(m.To) == to) &&
			(kinds == nil || slices.Contains(kinds, m.Kind))
	})
}

func (l messages) term(term int64) messages {
	return filter(l, func(m *message) bool { return m.Term == term || m.asked.Term == term })
}

func (l messages) yes() messages {
	return filter(l, func(m *message) bool { return !m.refuses() && !m.failed })
}
func (l messages) no() messages { return filter(l, (*message).refuses) }

func (l messages) in(event int64) messages {
	return filter(l, func(m *message) bool { return m.id == event })
}

// within selects the messages that may lie between two printed times, and inside those that must.
func (l messages) within(from, to int64) messages {
	return filter(l, func(m *message) bool { return from <= m.at && m.at < to+precision })
}

func (l messages) inside(from, to int64) messages { return l.within(from+precision, to-precision) }

func (l messages) covering(index int64) messages {
	return filter(l, func(m *message) bool { return m.end() >= index })
}

func (l messages) ending(index int64) messages {
	return filter(l, func(m *message) bool { return m.end() == index })
}

func (l messages) exist() bool                         { return len(l) > 0 }
func (l messages) some(meets func(*message) bool) bool { return slices.ContainsFunc(l, meets) }

// number reports whether a count is that of the messages between two printed times.
func (l messages) number(count, from, to int64) bool {
	return len(l.inside(from, to)) <= int(count) && int(count) <= len(l.within(from, to))
}

func (l messages) senders() (set int64) {
	for _, m := range l {
		set |= 1 << m.From
	}
	return set
}

func (t *Trace) stateAt(node, at int64) state {
	states := t.states[node]
	return last(states[:sort.Search(len(states), func(i int) bool { return states[i].at > at })])
}

func (t *Trace) ever(node int64, meets func(state) bool) bool {
	return slices.ContainsFunc(t.states[node], meets)
}

// changes returns the states that a node has entered in a given way.
func (t *Trace) changes(node int64, how func(was, is state) bool) (found []state) {
	var was state
	for _, is := range t.states[node] {
		if how(was, is) {
			found = append(found, is)
		}
		was = is
	}
	return found
}

// terms returns, by term, the nodes that took a role between two times.
func (t *Trace) terms(role raftdef.Role, from, to int64) map[int64]int64 {
	found := map[int64]int64{}
	takes := func(was, is state) bool {
		return is.role == role && (was.role != role || was.term != is.term) && from <= is.at && is.at < to+precision
	}
	for node := range int64(len(t.states)) {
		for _, s := range t.changes(node, takes) {
			found[s.term] |= 1 << node
		}
	}
	return found
}

func (t *Trace) led(node, term int64) bool {
	return t.ever(node, func(s state) bool { return s.role == raftdef.Leader && s.term == term })
}

// lastCommit returns the time at which the cluster's commit index last rose, up to a time.
func (t *Trace) lastCommit(until int64) (at int64) {
	var highest int64
	for _, s := range slices.Concat(t.states[:]...) {
		if s.at <= until && (s.commit > highest || s.commit == highest && s.at < at) {
			highest, at = s.commit, s.at
		}
	}
	return at
}

// held reports whether a node has created, sent or received an entry.
func (t *Trace) held(node, index, term int64) bool {
	carries := func(m *message) bool {
		k := index - m.Index - 1
		return k == -1 && m.LogTerm == term || 0 <= k && int(k) < len(m.Entries) && m.Entries[k].Term == term
	}
	return t.ever(node, func(s state) bool { return s.last == index && s.lastTerm == term }) ||
		t.arrived.link(0, node).some(carries) || t.sent.link(node, 0).some(carries)
}

func (t *Trace) votersAt(at int64) voterSet {
	return last(filter(t.voters, func(v voterSet) bool { return v.at <= at }))
}

func (t *Trace) majority(set, at int64) bool { return t.votersAt(at).majority(set) }

func (v voterSet) majority(set int64) bool {
	return 2*size(set&v.incoming) > size(v.incoming) && (v.outgoing == 0 || 2*size(set&v.outgoing) > size(v.outgoing))
}

// connected returns the running nodes that have links in both directions with a running node.
func (t *Trace) connected(node, at int64) int64 {
	own := t.stateAt(node, at)
	return those(own.reaches, func(peer int64) bool {
		s := t.stateAt(peer, at)
		return own.up && !own.paused && s.up && !s.paused && has(s.reaches, node)
	})
}

// happened returns the events of a kind at a node, or at any for node 0, that may lie between two printed times.
func (t *Trace) happened(kind sim.EventKind, node, from, to int64) []event {
	return filter(t.events, func(e event) bool {
		return e.kind == kind && (node == 0 || e.node == node) && from <= e.at && e.at < to+precision
	})
}

func (t *Trace) timeOf(id int64) int64 {
	i, _ := slices.BinarySearchFunc(t.events, id, func(e event, id int64) int { return cmp.Compare(e.id, id) })
	return t.events[min(i, len(t.events)-1)].at
}

// faulted reports whether a fault began at a time, and ended at another unless that is negative.
func (t *Trace) faulted(from, to int64) bool {
	return slices.ContainsFunc(t.faults, func(f fault.Fault) bool {
		return near(int64(f.Start.At), from) && (to < 0 || near(int64(f.End.At), to))
	})
}

// called selects the messages that a sentence's noun can stand for.
func (l messages) called(noun string) messages {
	kind, rejection := strings.CutSuffix(noun, " rejection")
	l = l.link(0, 0, map[string][]wire.Kind{
		"RequestVote": {wire.Vote}, "RequestPreVote": {wire.PreVote}, "InstallSnapshot": {wire.Snapshot},
		"TimeoutNow": {wire.TimeoutNow}, "PreVoteReply": {wire.PreVoteReply}, "a heartbeat": appends,
		"a vote": {wire.VoteReply}, "a pre-vote": {wire.PreVoteReply}, "an acknowledgement": replies,
		"a snapshot reply": {wire.SnapshotReply}, "RequestPreVoteReply": {wire.PreVoteReply},
	}[kind]...)
	return filter(l, func(m *message) bool {
		return len(m.Entries) == 0 && (m.refuses() == rejection || strings.HasSuffix(strings.ToLower(noun), "reply"))
	})
}

func (t *Trace) restarted(node int64) bool {
	return len(t.happened(sim.EventBoot, node, 0, t.now.at)) > 1
}

// cameUp reports whether a node was running at the end of the event that started it.
func (t *Trace) cameUp(boot event) bool {
	return last(filter(t.states[boot.node], func(n state) bool { return n.id <= boot.id && n.at <= boot.at })).up
}

// logged reports whether a node, or any for node 0, has printed a line between two printed times.
func (t *Trace) logged(node, from, to int64) bool {
	return slices.ContainsFunc(t.output, func(l logLine) bool {
		return (node == 0 || l.node == node) && from <= l.at && l.at < to+precision
	})
}
