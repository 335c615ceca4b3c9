package activity

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// transfer is a request for a leadership transfer. The zero value is none.
type transfer struct {
	from, to raftdef.NodeID
	term     raftdef.Term
	at       time.Duration
	event    uint64
	// obstructed is set if the transfer has a reason to fail.
	obstructed bool
	// invited is set once the successor has been sent TimeoutNow, and campaigned once it has asked for votes.
	invited, campaigned bool
}

type transfers struct {
	current transfer
	// invitedIn is the event of the latest TimeoutNow, which a leader may send before it has answered the request.
	invitedIn uint64
	// busyUntil is when the leader has certainly aborted the latest transfer, unless that has succeeded.
	busyUntil time.Duration
	// failed counts only the transfers that nothing has obstructed. lastFailed is the latest, until it is reported.
	succeeded, failed uint64
	lastFailed        transfer
}

// TransferRequested is called when a node has been given a request, and has not refused it at once.
func (m *Monitor) TransferRequested(from, to raftdef.NodeID) {
	m.Sample()
	all, now := &m.transfers, m.world.Now()
	all.current = transfer{from: from, to: to, term: m.term, at: now, event: uint64(m.world.Event())}
	all.current.invited = all.invitedIn == all.current.event
	// A new leader may first have to commit an entry, and a successor that lags may need longer than a transfer lasts.
	all.current.obstructed = from != m.leader || from == to || !m.cluster.Members().Voter(to) || now < all.busyUntil ||
		now-m.ledSince < 2*m.timing.Heartbeat || m.followers[to].active
	// A node that has just returned from a fault can disturb the election, and be down again by the next sample.
	all.current.obstructed = all.current.obstructed || m.transferObstructed(&all.current)
	all.busyUntil = now + m.timeouts(2) + m.timing.Startup
	m.sampleSoon()
}

func (m *Monitor) sampleTransfer() {
	all, t := &m.transfers, &m.transfers.current
	if t.to == raftdef.None {
		return
	}
	m.sampleSoon()
	t.obstructed = t.obstructed || m.transferObstructed(t)
	replaced := m.leader != raftdef.None && m.term > t.term
	switch {
	case replaced && m.leader == t.to && m.term == t.term+1: // a later term is that of an ordinary election
		all.succeeded++
		all.busyUntil = 0
	case !replaced && m.world.Now()-t.at <= m.timeouts(1)+m.timing.Startup:
		return
	case t.obstructed, replaced && !t.invited: // a server may choose the successor itself
	case (replaced || t.campaigned) && m.mayTimeOut(t.from): // a rival may have spoiled the election
	default:
		all.failed, all.lastFailed = all.failed+1, *t
	}
	*t = transfer{}
	// A lone failure of another Raft has nothing to be compared with.
	if last := all.lastFailed; last.to != raftdef.None && (m.timing.Exact || all.failed+all.succeeded > 1) {
		all.lastFailed = transfer{}
		f := failure.Fields{
			Node: last.from, Peer: last.to, Term: last.term, From: rounded(last.at), To: m.world.Now(),
			Events: []uint64{last.event}, Count: all.failed, Limit: all.failed + all.succeeded,
		}
		f.Text = f.Expand(last.outcome())
		m.cluster.Report(TransferFails, f)
	}
}

// transferObstructed also looks at the time before a transfer: a node needs a heartbeat to return from a fault.
func (m *Monitor) transferObstructed(t *transfer) bool {
	nodes, before := m.running(), t.at-2*m.timing.Heartbeat
	c := m.calmAmong(nodes)
	return c.since > before || c.retried > t.at || m.change.touched > before || m.followers[t.to].steps > 0 ||
		!m.world.Up(t.from) || !m.world.Up(t.to) || !m.cluster.Electable(nodes)
}

// mayTimeOut reports whether the settings let a follower's timer fire during a transfer. It may have to last from one
// heartbeat, through a TimeoutNow in place of the next, until the target's vote request.
func (m *Monitor) mayTimeOut(leader raftdef.NodeID) bool {
	return slices.ContainsFunc(m.running(), func(id raftdef.NodeID) bool {
		link := m.world.Link(leader, id)
		delay := link.Latency.Max
		if link.Reorder > 0 {
			delay *= 5 // see [sim.Link]
		}
		return id != leader && m.timing.Heartbeat+2*delay >= m.timing.ElectionMin
	})
}

func (t *transfer) outcome() string {
	switch {
	case t.campaigned:
		return "{peer} campaigns and does not win the next term"
	case t.invited:
		return "{peer} is sent TimeoutNow and asks for no vote"
	}
	return "no TimeoutNow to {peer} is seen within an election timeout"
}
