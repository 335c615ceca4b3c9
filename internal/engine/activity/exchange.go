package activity

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"raftsim/internal/util/phrase"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// Exchange sums up the rejections and snapshots of a follower since its log last grew. It outlasts a term, because
// a follower that takes no entries may be the reason why leaders change.
type Exchange struct {
	// Leader is the other end of the latest of these messages, which was sent at the time At.
	Leader, Follower raftdef.NodeID
	At               time.Duration
	// Rejections counts the rejected appends, from first to Last.
	Rejections  int
	first, Last Rejection
	// snapshots counts the whole snapshots that were sent, of which the latest ends at snapshot. accepted and refused
	// count the replies.
	snapshots, accepted, refused int
	snapshot                     raftdef.Index
	// shared is set if another leader has had a part in the exchange.
	shared bool
	// inARow counts its messages since the follower has last accepted entries.
	inARow int
}

// Rejection describes a rejected append, as far as the messages show it. Unknown numbers are 0.
type Rejection struct {
	// Prev and PrevTerm identify the entry before those of the append, if Placed is set.
	Prev     raftdef.Index
	PrevTerm raftdef.Term
	Placed   bool
	// Hint is the follower's last index, or the highest at which its log may match.
	Hint raftdef.Index
	// Term is that of the append, and OwnTerm the follower's.
	Term, OwnTerm raftdef.Term
}

// repetitions is the number of messages from which an exchange repeats.
const repetitions = 4

// Exchange returns the exchange of a follower.
func (m *Monitor) Exchange(id raftdef.NodeID) *Exchange { return &m.followers[id].exchange }

// RepeatsAfter reports whether the exchange repeats, and has continued after a time.
func (e *Exchange) RepeatsAfter(t time.Duration) bool {
	return max(e.Rejections, e.snapshots) >= repetitions && e.At > t
}

// Unbroken reports whether the exchange has repeated since the follower last accepted entries.
func (e *Exchange) Unbroken() bool { return e.inARow >= repetitions }

// Sent notes a message. Appends and their acknowledgements may be left out. acknowledged is an index up to which the
// sender's log is known to match its leader's.
func (m *Monitor) Sent(w *wire.Message, acknowledged raftdef.Index) {
	t, refuses := &m.transfers.current, w.Has.All(wire.HasOK) && !w.OK
	switch {
	case w.Kind == wire.TimeoutNow:
		t.invited = t.invited || w.To == t.to
		m.transfers.invitedIn = uint64(m.world.Event())
	case w.Kind == wire.Vote || w.Kind == wire.PreVote:
		t.campaigned = t.campaigned || w.From == t.to
	case w.Kind == wire.AppendReply && refuses:
		m.noteRejection(w, acknowledged)
	case w.Kind == wire.AppendReply && (w.Request == nil || len(w.Request.Entries) > 0):
		m.Exchange(w.From).inARow = 0
	case w.Kind == wire.Snapshot:
		index := raftdef.Index(max(w.Index, 0))
		if w.From == m.leader {
			m.followers[w.To].sentSnapshot(index, w.Partial)
		}
		if !w.Partial {
			e := m.continueExchange(w.From, w.To)
			e.snapshots, e.snapshot = e.snapshots+1, index
		}
	case w.Kind == wire.SnapshotReply && (w.Request == nil || !w.Request.Partial):
		m.noteSnapshotReply(w, refuses)
	}
}

func (m *Monitor) continueExchange(leader, follower raftdef.NodeID) *Exchange {
	e := m.Exchange(follower)
	e.shared = e.shared || e.Leader != raftdef.None && e.Leader != leader
	e.Leader, e.Follower, e.At = leader, follower, m.world.Now()
	e.inARow++
	return e
}

func (m *Monitor) noteRejection(reply *wire.Message, acknowledged raftdef.Index) {
	placed := cmp.Or(reply.Request, reply)
	r := Rejection{
		Prev: raftdef.Index(max(placed.Index, 0)), Hint: raftdef.Index(max(reply.LastIndex, 0)),
		OwnTerm: raftdef.Term(max(reply.Term, 0)),
		Placed:  placed.Has.All(wire.HasIndex) && (placed.Index > 0 || placed.Index == 0 && placed != reply),
	}
	if q := reply.Request; q != nil {
		r.Term, r.PrevTerm = raftdef.Term(max(q.Term, 0)), raftdef.Term(max(q.LogTerm, 0))
	}
	if reply.To != m.leader || r.Term != 0 && r.Term != m.term {
		return // an outdated append has to be rejected
	}
	r.Term = m.term
	e := m.continueExchange(reply.To, reply.From)
	if e.Rejections == 0 {
		e.first = r
	}
	e.Rejections, e.Last = e.Rejections+1, r
	if f := &m.followers[reply.From]; r.Placed {
		f.rejected(r.Prev, acknowledged)
	} else { // the leader may be backing up
		f.stepped = true
	}
}

// noteSnapshotReply counts at most one reply for each whole snapshot, since an unpaired one may answer a chunk.
func (m *Monitor) noteSnapshotReply(reply *wire.Message, refuses bool) {
	f := &m.followers[reply.From]
	switch e := &f.exchange; {
	case e.accepted+e.refused >= e.snapshots:
		return
	case refuses:
		e.refused++
	default:
		e.accepted++
	}
	// An unpaired reply that says no may only mean that the follower is still writing the snapshot.
	f.failed = f.failed || reply.To == m.leader && (!refuses || reply.Request != nil)
}

// Describe says who sends what, and how the follower answers. why is a clause about the last rejection, or "".
func (e *Exchange) Describe(why string) string {
	sender := e.Leader.String()
	if e.shared {
		sender += " and earlier leaders"
	}
	var parts []string
	if e.snapshots > 0 {
		text := fmt.Sprintf("%v was sent %s by %s", e.Follower, phrase.Count(e.snapshots, "snapshot"), sender)
		if e.snapshot > 0 {
			text += fmt.Sprintf(", the last of index %d", e.snapshot)
		}
		if e.accepted+e.refused > 0 { // some Rafts answer a snapshot as they do an append
			text += fmt.Sprintf(", answered %d and confirmed %d", e.accepted+e.refused, e.accepted)
		}
		parts = append(parts, text)
	}
	if e.Rejections > 0 {
		parts = append(parts,
			fmt.Sprintf("%v rejected %s from %s%s%s", e.Follower, phrase.Count(e.Rejections, "append"), sender, e.places(), why))
	}
	return strings.Join(parts, "; ")
}

func (e *Exchange) places() string {
	switch first, last := e.first, e.Last; {
	case !last.Placed:
		return ""
	case last.Prev < first.Prev:
		return fmt.Sprintf(", which backed up from entry %d to entry %d", first.Prev, last.Prev)
	}
	return fmt.Sprintf(", the last after entry %d", e.Last.Prev)
}
