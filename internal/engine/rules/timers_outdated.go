package rules

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/timers"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file tests the messages that must not postpone an election. A deposed leader that gets no replies keeps sending
// them to a follower of a later term, which has no leader and must campaign all the same.

const (
	timeoutAmidAppends   = "election(s) began while outdated appends arrived"
	timeoutAmidSnapshots = "election(s) began while outdated snapshots arrived"
	// resendTimeouts is the time after which a silent sender counts as having stopped, in election timeouts.
	resendTimeouts = 4
)

var electionPostponed = failure.Define(failure.Kind{
	Check: script.Progress, Code: "outdated-leader-postpones-election", About: failure.Votes,
	Rule: failure.RuleStaleKeepsTimer,
	Detail: "{node} had no leader in term {other_term}, but did not campaign for {duration}, while {peer} sent it " +
		"{text} (term {term}) {count} times; it campaigned once those stopped",
	Summary: "{node} restarts its election timer for {text}, so the deposed {peer} keeps it from campaigning " +
		"(paper Figure 2)",
})

// outdatedStream is the flow of one row's messages from a deposed leader to a follower.
type outdatedStream struct {
	d        *situation.Tester
	row      timerRow
	from, to raftdef.NodeID
	// start is the follower's state at the mark began.
	began    trace.Mark
	start    trace.Node
	shortest time.Duration
	// campaign is the follower's first, or nil. stopped is set if the leader has ceased to send before it.
	campaign *trace.Event
	stopped  bool
	// postponed is set if the follower has campaigned only after the test had cut the stream, which shows the cause.
	postponed bool
	// length is measured on the follower's clock, and ended in virtual time.
	length, ended time.Duration
}

// appendToLeaderless moves a voter into the next term, and then lets it hear only from the old leader.
func appendToLeaderless(d *situation.Tester) {
	old := d.Settle()
	v := situation.OpenSuccession(d, old, 1)
	if v == nil {
		return
	}
	candidate := v.Candidates[0]
	voter := d.Others(old, candidate)[0]
	v.Background = situation.PreVotesOf(candidate)
	v.Deliver(d, situation.RequestsOf(candidate, voter), voter)
	streamOutdated(d, wire.Append, old, voter).check()
}

// streamOutdated runs a stream until the follower campaigns, the leader stops, or many timeouts have passed. The
// follower's clock waits for each message, so a timer that they restart never fires, however slow the sender is. It
// returns nil if the nodes are not in those roles.
func streamOutdated(d *situation.Tester, kind wire.Kind, from, to raftdef.NodeID) *outdatedStream {
	t := d.Trace()
	s := &outdatedStream{
		d: d, row: timerRowFor(mustNotPostpone, kind), from: from, to: to, began: t.Mark(), start: *t.Refresh(to),
		shortest: timeoutFloor(d),
	}
	// A candidate's next requests may wait for its earlier calls, so its silence shows nothing.
	if !d.Paces() || s.start.Term <= t.Node(from).Term || s.start.Vote == to {
		return nil
	}
	d.Only(s.carries, situation.PreVotesOf(to))
	d.Pace(driver.EvenClock, from)
	d.Note("%v, which is in a later term, hears only from %v, which gets no replies", to, from)
	for s.campaign == nil && !s.starved() && !d.Over() && !d.CutShort() {
		if left := s.shortest*2/3 - s.sinceArrival(); left > time.Millisecond {
			d.Pace(driver.EvenClock, to)
			s.campaign = d.Await(s.began, left, s.timesOut)
			continue
		}
		d.Pace(driver.CrawlingClock, to)
		waited := t.Mark()
		if d.Await(waited, d.Timeouts(resendTimeouts), s.arrives) == nil {
			s.stopped = t.First(waited, func(e *trace.Event) bool { return s.carries(e.Message) }) == nil
			break
		}
	}
	s.length, s.ended = s.elapsed(), d.World().Now()
	if s.campaign == nil && s.starved() {
		d.IsolateAll()
		d.Pace(driver.EvenClock, to)
		s.postponed = d.Await(t.Mark(), d.Timeouts(2), s.timesOut) != nil
	}
	return s
}

func (s *outdatedStream) carries(m *wire.Message) bool {
	return m.From == s.from && m.To == s.to && m.Term < s.start.Term && slices.Contains(s.row.kinds, m.Kind)
}

func (s *outdatedStream) arrives(e *trace.Event) bool { return e.Delivered && s.carries(e.Message) }

// timesOut selects the follower's campaigns. An early pre-vote may belong to a round from before the stream.
func (s *outdatedStream) timesOut(e *trace.Event) bool {
	return e.SentBy(s.to, wire.Vote) && e.Term > s.start.Term ||
		e.SentBy(s.to, wire.PreVote) && e.Node.Clock-s.start.Clock > s.shortest/2
}

// elapsed returns the duration of the stream on the follower's clock.
func (s *outdatedStream) elapsed() time.Duration {
	return s.d.Trace().Refresh(s.to).Clock - s.start.Clock
}

func (s *outdatedStream) starved() bool { return s.elapsed() >= s.d.Timeouts(driver.Patience) }

func (s *outdatedStream) sinceArrival() time.Duration {
	t := s.d.Trace()
	if last := t.Last(t.Mark(), s.arrives); last != nil && last.Place >= s.began {
		return t.Refresh(s.to).Clock - last.Node.Clock
	}
	return s.elapsed()
}

// check gives the verdict on a stream, which may be nil.
func (s *outdatedStream) check() {
	if s == nil {
		return
	}
	d, t := s.d, s.d.Trace()
	handled := t.Since(s.began, func(e *trace.Event) bool { return s.arrives(e) && t.Handled(e) })
	switch {
	case s.stopped:
		d.Moot("a leader that gets no replies stops sending", s.row.situation)
	case len(handled) == 0:
	case s.campaign != nil:
		// A timer that this message had restarted would still be running.
		recent := func(e *trace.Event) bool {
			return e.Place < s.campaign.Place && s.campaign.Node.Clock-e.Node.Clock < s.shortest
		}
		if slices.ContainsFunc(handled, recent) {
			d.Saw(s.row.situation, 1)
		}
	case s.postponed:
		s.reportStarvation(handled)
	}
}

// reportStarvation fails the run if the messages came so often that they would have the same effect with even clocks.
func (s *outdatedStream) reportStarvation(handled []*trace.Event) {
	d, silence := s.d, s.length.Round(time.Millisecond)
	interval := (s.ended - handled[0].At) / time.Duration(len(handled))
	if interval >= d.Cluster().ElectionTimeout.Min {
		d.Saw(s.row.situation, 1)
		last := handled[len(handled)-1]
		f := failure.Fields{
			Node: s.to, Peer: s.from, Term: raftdef.Term(last.Term), Name: last.Kind.String(), Count: uint64(len(handled)),
			Events: []uint64{last.ID},
		}
		d.Warn(timers.RestartedByMessage, f, fmt.Sprintf("%v restarts its election timer for %s; a deposed "+
			"leader sends one only every %v, so elections are late but not prevented",
			s.to, s.row.message, interval.Round(time.Millisecond)))
		return
	}
	d.FailAfterWait(s.row.broken, failure.Fields{
		Node: s.to, Peer: s.from, Term: raftdef.Term(handled[0].Term), OtherTerm: raftdef.Term(s.start.Term),
		Text: s.row.message, Count: uint64(len(handled)), Duration: silence,
	})
}
