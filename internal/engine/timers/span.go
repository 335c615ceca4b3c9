package timers

import (
	"fmt"
	"strings"
	"time"

	"raftsim/raft/raftdef"
)

// Cause is an event that restarts a timer, or may do so.
type Cause uint8

// The causes. The zero value means none.
const (
	Booted Cause = iota + 1
	Append
	Snapshot
	GrantedVote
	Campaigned
	BecameFollower
	SteppedDown
	Reconfigured
	OtherMessage
	Elected
	SentAppend
	HeardQuorum
	BeganTransfer
	PathCleared
	AskedPreVote
	LastLed
	NewRange
)

var causeNames = [...]string{
	Booted: "its boot", Append: "an append from %v", Snapshot: "a snapshot from %v", GrantedVote: "its vote for %v",
	Campaigned: "its last campaign", BecameFollower: "its return to follower",
	SteppedDown: "the end of its leadership", Reconfigured: "a new configuration or snapshot",
	OtherMessage: "a message exchanged with %v", Elected: "its election", SentAppend: "its last append to %v",
	HeardQuorum: "replies from a majority", BeganTransfer: "the start of a transfer to %v",
	PathCleared: "its last attempt to reach %v", AskedPreVote: "a pre-vote that %v has answered",
	LastLed: "its last message as a leader", NewRange: "a change of its declared range",
}

// Stamp is the restart of a timer.
type Stamp struct {
	// At is in virtual time. Event is 0 if it was not kept.
	At    time.Duration
	Event uint64
	Cause Cause
	Peer  raftdef.NodeID
}

// String returns a noun phrase, such as "an append from n1".
func (s Stamp) String() string { return strings.Replace(causeNames[s.Cause], "%v", s.Peer.String(), 1) }

// Timer names one of a node's timers.
type Timer string

// The timers that a monitor records.
const (
	Election  Timer = "election"
	Heartbeat Timer = "heartbeat"
	Quorum    Timer = "quorum"
	Transfer  Timer = "transfer"
)

// Ending says how a [Span] ends.
type Ending string

// The endings.
const (
	// Fired means that the node has taken the timer's action, and Forced that the scenario has made it do so.
	Fired  Ending = "fired"
	Forced Ending = "was forced"
	// Preceded means that the node has campaigned, perhaps for another reason than its timer.
	Preceded Ending = "a campaign followed"
	// Restarted means that the next span begins. Stopped means that the node has crashed or changed its role.
	Restarted Ending = "was superseded"
	Stopped   Ending = "was no longer needed"
	// Overdue and Running mean that the timer has not fired by the time of a check, or by the end of the run.
	Overdue Ending = "was overdue"
	Running Ending = "had not fired"
)

// Span is one run of a timer.
type Span struct {
	Node  raftdef.NodeID
	Timer Timer
	// Start is the last event at which Raft lets the timer restart. The node's own timer is not visible.
	Start Stamp
	// Earliest and Latest bound the time at which it is due, in virtual time at the clock's last pace.
	Earliest, Latest time.Duration
	End              time.Duration
	Ending           Ending
}

// String describes the span in a sentence without a full stop.
func (s Span) String() string {
	due := Rounded(s.Latest - s.Start.At).String()
	if s.Earliest != s.Latest {
		due = Rounded(s.Earliest-s.Start.At).String() + ".." + due
	}
	return fmt.Sprintf("the %s timer of %v was due %s after %v (at %v), and %s after %v",
		s.Timer, s.Node, due, s.Start, Rounded(s.Start.At), s.Ending, Rounded(s.End-s.Start.At))
}

// Routine reports whether the span is one of the many in a healthy cluster: a heartbeat that is on time, or an election
// timer that the next message has superseded before it was due.
func (s Span) Routine() bool {
	if s.Timer == Heartbeat {
		return s.End-s.Latest <= (s.Latest-s.Start.At)/2
	}
	repeats := s.Start.Cause == Append || s.Start.Cause == Snapshot || s.Start.Cause == OtherMessage
	return s.Ending == Restarted && repeats && s.End <= s.Earliest
}

// Record passes each span to a function when it ends. That changes no verdict.
func (m *Monitor) Record(record func(Span)) {
	m.record = record
	for i := range m.nodes {
		m.nodes[i].setFastPaths()
	}
}

// Expiries counts the timers that were seen to run out.
type Expiries struct {
	Election  uint64 `json:"election,omitempty"`
	Heartbeat uint64 `json:"heartbeat,omitempty"`
	Quorum    uint64 `json:"quorum,omitempty"`
	Transfer  uint64 `json:"transfer,omitempty"`
}

// Add adds other counts.
func (e *Expiries) Add(other Expiries) {
	e.Election += other.Election
	e.Heartbeat += other.Heartbeat
	e.Quorum += other.Quorum
	e.Transfer += other.Transfer
}

// Count makes [Monitor.Expired] complete, by taking heartbeats off the fast path. Call it before the nodes boot.
func (m *Monitor) Count() { m.counts = true }

// Expired returns the counts so far. Reports show no timers.
func (m *Monitor) Expired() Expiries {
	if m.evidence == Reports {
		return Expiries{}
	}
	return m.expired
}

// Flush records the election timers that are still running.
func (m *Monitor) Flush() {
	for i := range m.nodes {
		if n := &m.nodes[i]; n.up && n.role != raftdef.Leader {
			n.closeElection(Running)
		}
	}
}

func (n *Node) closeElection(how Ending) {
	if n.m.record == nil || !n.voter || n.closedAt == n.m.world.Now() {
		return
	}
	n.closedAt = n.m.world.Now()
	if how == Fired && n.forced {
		how = Forced
	}
	_, visible := n.clearestPeer()
	if since := n.restarted().At; n.m.evidence == Wire && n.ran(since) > n.settings.ElectionMax && visible > since {
		return // it may have fired unseen
	}
	n.recordSpan(Election, n.restarted(), n.settings.ElectionMin, n.settings.ElectionMax, how)
}

// recordHeartbeat records a leader's silence toward a peer that has lasted a heartbeat interval.
func (n *Node) recordHeartbeat(to raftdef.NodeID) {
	since, interval := Stamp{At: n.peers[to].sent, Cause: SentAppend, Peer: to}, n.settings.Heartbeat
	if (n.m.record == nil && !n.m.counts) || since.At < n.elected.At || n.closedAt == n.m.world.Now() {
		return
	}
	elapsed, _ := n.Elapsed(since.At)
	delayed := n.m.evidence == Wire && elapsed > interval*3/2 && n.clearSince(to) > since.At
	if elapsed >= interval-n.limits.lag && !delayed {
		n.closedAt = n.m.world.Now()
		n.m.expired.Heartbeat++
		n.recordSpan(Heartbeat, since, interval, interval, Fired)
	}
}

func (n *Node) recordSpan(t Timer, start Stamp, shortest, longest time.Duration, how Ending) {
	now := n.m.world.Now()
	if n.m.record == nil || n.m.evidence == Reports || start.At == now {
		return
	}
	s := Span{Node: n.id, Timer: t, Start: start, End: now}
	s.Earliest, s.Latest, s.Ending = n.clock.after(start.At, shortest), n.clock.after(start.At, longest), how
	n.m.record(s)
}
