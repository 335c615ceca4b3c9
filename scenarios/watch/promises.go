package watch

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
	"raftsim/scenarios/script"
)

// promises holds the nodes to what raft, the store and the replica promise beyond safety, which no property of the paper sees:
//
//   - the state machine is given every entry, in order and without a gap, whatever later writes would hide;
//   - a session that was used within its time does not expire, and the log's time does not run ahead of true time;
//   - no more is on its way to a follower, in a message, or taken and not committed, than the cluster's bounds allow, and about as many
//     entries are applied in one event;
//   - a learner is sent what is committed, and nothing else;
//   - a node that says that it did nothing with a request says so at once: what it has put into its log may take effect;
//   - a snapshot's file is removed once there is a newer one, and the log that it stands for goes, however far behind others are;
//   - a snapshot that a leader has begun to send is finished;
//   - members come, go and vote only as they were asked to, and a change that can be made is not refused;
//   - a learner that is to be a voter becomes one when it has caught up, and a leader that is no voter any more leads no more;
//   - a node that has less than it acknowledged to its leader, because its disk is an older copy, counts no more with that leader;
//   - a leader that checks its quorum steps down when no majority of the voters answers it, and who hears from a leader helps no other to an election;
//   - a node that asks first stands for election when a majority has said that it could win;
//   - a leader hands over to a node that has all of its log.
//
// These apply to the built-in Raft. For the subset that applies to any Raft, see [guarantees].
type promises struct {
	w        *Watch
	on       bool
	sessions *sessionTimes
	// sizes says that messages with entries are bounded, inflight that what is on its way to a node is, backlog that what a leader takes is.
	sizes, inflight, backlog bool
	// quorum says that leaders step down without one, asks that nodes ask before they stand for election, steady that they do so by the
	// cluster's time.
	quorum, asks, steady bool
	// copies says that nodes get older copies of their disks, and hears that messages are looked at which nodes are about to handle.
	copies, hears bool
	// comers, learners and leavers have been asked to be that, by name.
	comers, learners, leavers map[raft.NodeID]bool
}

func (p *promises) init(w *Watch) {
	c := &w.Scenario.Cluster
	p.w, p.on = w, w.Promises && w.Judges(script.Promises)
	p.comers, p.learners, p.leavers = map[raft.NodeID]bool{}, map[raft.NodeID]bool{}, map[raft.NodeID]bool{}
	if !p.on {
		return
	}
	if c.SessionTTL > 0 || c.MaxSessions > 0 {
		p.sessions = &sessionTimes{used: map[kv.SessionID]kv.Time{}, honest: !slices.ContainsFunc(w.Scenario.Timeline, func(e script.Entry) bool { return e.AltersClocks() })}
	}
	p.inflight = c.MaxInflight > 0 || c.MaxInflightBytes > 0
	p.sizes = p.inflight || c.MaxAppendBytes > 0 || c.MaxEntries > 0
	p.backlog = c.MaxUncommittedBytes > 0
	p.steady = steady(w.Scenario)
	p.quorum, p.asks = c.CheckQuorum && p.steady, c.PreVote
	p.copies = putsBack(w.Scenario)
	p.hears = p.inflight || p.quorum || p.asks || p.copies
}

func (p *promises) broken(id raft.NodeID, format string, args ...any) {
	p.w.Violated(script.Promises, fmt.Sprintf(format, args...), id)
}

// took is told of every entry that a state machine takes in.
func (p *promises) took(n *Node, a *replica.Applied) {
	if most := p.w.Scenario.Cluster.MaxApply; p.on && most > 0 {
		if event := uint64(p.w.world.Event()); n.tookIn != event {
			n.tookIn, n.tookThen = event, 0
		}
		if n.tookThen++; n.tookThen > most+2*p.piece() {
			p.broken(n.ID, "%v applies %d entries in one event, but the limit is about %d", n.ID, n.tookThen, most)
		}
	}
	if p.on && n.took != 0 && a.Entry.Index != n.took+1 {
		n.gap = a.Entry.Index // unless a snapshot has taken the place of what is missing
	}
	n.took = a.Entry.Index
}

// declines judges a node that tells a client that it did nothing. A read that leaves no entry can be given up at any time.
func (p *promises) declines(n *Node, a *replica.Response) {
	if p.on && p.w.Scenario.Cluster.Reads == script.ReadsLog && n.asked != uint64(p.w.world.Event()) {
		p.broken(n.ID, "%v reports no effect for request %d of session %d (%v) after accepting it",
			n.ID, a.Seq, a.Session, a.Status)
	}
}

// piece is how many entries an Output has at most, by which a bound on what is applied may be passed.
func (p *promises) piece() int { return cmp.Or(p.w.Scenario.Cluster.MaxEntries, 1024) }

// complete judges after an event that changed a node whether its state machine was given all that counts as applied.
func (p *promises) complete(n *Node) {
	s := &n.Seen
	switch {
	case n.gap != 0 && s.Base+1 < n.gap:
		p.broken(n.ID, "%v applied entry %d but skipped the previous entry", n.ID, n.gap)
	case n.took < s.Applied && s.Base < s.Applied && !n.fresh:
		// Who ends in this event, because of its disk, was on the way. Another event shows that it went on.
		if event := uint64(p.w.world.Event()); n.lacking == 0 || n.lacking == event {
			n.lacking = event
			return
		}
		p.broken(n.ID, "%v reports applied index %d, but its state machine received entries up to %d",
			n.ID, s.Applied, n.took)
	}
	n.gap, n.took, n.lacking = 0, s.Applied, 0
}

// resigns judges a leader that knows that it is no voter any more, by a configuration that is committed: it is not to lead on (Raft dissertation §4.2.2).
func (p *promises) resigns(n *Node) {
	s, g := &n.Seen, n.Configuration()
	if !p.on || s.Commit < s.ConfigurationIndex || g == nil || g.Voter(n.ID) {
		return
	}
	if e := n.View.Entries(s.Commit, s.Commit); len(e) == 1 && e[0].Term == s.Term { // before that it cannot tell what is committed
		p.broken(n.ID, "%v leads term %d, and has committed entry %d, which removes it as a voter", n.ID, s.Term,
			s.ConfigurationIndex)
	}
}

// Awaited returns a caught-up learner that is waiting for promotion, or None.
func (w *Watch) Awaited() raft.NodeID {
	if !w.promises.on || !w.Led() {
		return raft.None
	}
	leader := w.Node(w.Leader())
	if g := leader.Configuration(); g != nil {
		for _, l := range g.Learners {
			if n := w.Node(l.ID); l.Promote && !l.Swap && n.Up && n.Is(l) && n.Seen.LastIndex == leader.Seen.LastIndex {
				return l.ID
			}
		}
	}
	return raft.None
}

// Promotes checks that caught-up learners were promoted, once the cluster has had enough time.
func (w *Watch) Promotes() {
	if id := w.Awaited(); id != raft.None {
		w.promises.broken(id, "%v has caught up but is not promoted to voter", id)
	}
}

// sessionTimes is when sessions were used, by the log's time.
type sessionTimes struct {
	used map[kv.SessionID]kv.Time
	// horizon is the latest that sessions expired by; crowded says that some went because there were too many.
	horizon kv.Time
	crowded bool
	// honest says that no clock is altered, so that the log's time is not ahead of true time.
	honest bool
}

// applied is told of every entry once, by the node that applied it first.
func (p *promises) applied(id raft.NodeID, a *replica.Applied) {
	s := p.sessions
	if s == nil || a.Entry.Kind != raft.EntryCommand {
		return
	}
	c, err := kv.Decode(a.Entry.Data)
	if err != nil {
		return // which ends the node
	}
	if now := kv.Time(p.w.world.Now()/time.Millisecond) + 1; s.honest && c.Time > now {
		p.broken(id, "entry %d says that %d ms have passed, and it is %d ms since the cluster began", a.Entry.Index, c.Time, now)
	}
	switch q := &c.Request; q.Op {
	case kv.Open:
		s.used[kv.FirstOpened|kv.SessionID(a.Entry.Index)] = c.Time
	case kv.Expire:
		p.expires(id, &c)
	default:
		used, known := s.used[q.Session]
		if known && a.Session == 0 && used >= s.horizon && !s.crowded {
			p.broken(id, "session %d has expired, though it was used at %d ms and the expiry cutoff is %d ms",
				q.Session, used, s.horizon)
		}
		if a.Session != 0 {
			s.used[q.Session] = max(used, c.Time)
		}
	}
}

// expires judges a leader's wish that sessions expire.
func (p *promises) expires(id raft.NodeID, c *kv.Command) {
	s, cluster, e := p.sessions, &p.w.Scenario.Cluster, &c.Expiry
	ttl := kv.Time(cluster.SessionTTL / time.Millisecond)
	switch least := uint64(cluster.MaxSessions - cluster.MaxSessions/8); {
	case e.Horizon > 0 && (ttl == 0 || e.Horizon+ttl > c.Time):
		p.broken(id, "at %d ms all sessions expire that were not used since %d ms, but session_ttl is %v",
			c.Time, e.Horizon, cluster.SessionTTL)
	case e.Keep > 0 && (cluster.MaxSessions == 0 || e.Keep < least):
		p.broken(id, "all sessions but %d expire, but the limit is %d", e.Keep, cluster.MaxSessions)
	}
	s.horizon, s.crowded = max(s.horizon, e.Horizon), s.crowded || e.Keep > 0
}

// settled judges what nodes have on their disks once the run is over.
func (p *promises) settled() {
	if !p.on {
		return
	}
	for _, n := range p.w.all {
		p.counted(n)
		if n.Up {
			p.compacts(n)
		}
		snapshots := 0
		for _, name := range p.w.world.Files(n.ID) {
			if strings.HasSuffix(name, ".snap") {
				snapshots++
			}
		}
		if n.Up && snapshots > 2 { // the newest, and one that is about to be
			p.broken(n.ID, "%v has %d snapshots on its disk but needs only the newest", n.ID, snapshots)
		}
	}
}

// received is told of a message that a node is about to handle.
func (p *promises) received(to raft.NodeID, m *raft.Message) {
	if p.inflight {
		p.answered(m)
	}
	if p.quorum {
		p.backed(to, m)
	}
	if p.asks {
		p.obeys(to, m)
	}
	if p.copies {
		p.acknowledges(to, m)
	}
}

// takes judges a leader that has just taken a command.
func (p *promises) takes(n *Node) {
	s, most := &n.Seen, p.w.Scenario.Cluster.MaxUncommittedBytes
	suffix := n.shown.Suffix
	if !p.backlog || s.Role != raft.Leader || len(suffix) == 0 || suffix[len(suffix)-1].Kind != raft.EntryCommand || s.LastIndex-s.Commit < 2 {
		return
	}
	size := 0
	for i := s.Commit + 1; i <= s.LastIndex; {
		part := n.View.Entries(i, s.LastIndex)
		if len(part) == 0 {
			return
		}
		for k := range part {
			size += part[k].Size()
		}
		i += raft.Index(len(part))
	}
	if size > most {
		p.broken(n.ID, "%v has taken %d bytes that are not committed, but the limit is %d", n.ID, size, most)
	}
}

// members judges the configuration that was committed after another.
func (p *promises) members(was, now *raft.Configuration) {
	if !p.on {
		return
	}
	for _, v := range now.Voters {
		if !was.Voter(v.ID) && MemberOf(was.Outgoing, v.ID) == nil && !p.comers[v.ID] {
			p.broken(v.ID, "%v is a voter without a request", v.ID)
		}
	}
	for _, v := range was.Voters {
		if MemberOf(now.Learners, v.ID) != nil && !p.learners[v.ID] && p.w.Node(v.ID).Keeps(v) {
			p.broken(v.ID, "%v loses its vote without a request: its disk is unchanged", v.ID)
		}
	}
	for _, l := range now.Learners {
		if MemberOf(was.Learners, l.ID) == nil && !p.comers[l.ID] && !p.learners[l.ID] {
			p.broken(l.ID, "%v is a learner without a request", l.ID)
		}
	}
	for _, list := range [...][]raft.Member{was.Voters, was.Outgoing, was.Learners} {
		for _, m := range list {
			if !now.Member(m.ID) && !p.leavers[m.ID] {
				p.broken(m.ID, "%v is no longer a member without a request", m.ID)
			}
		}
	}
}

// refusals are why a change of members that means something may not be made: now, or by this node.
var refusals = []error{raft.ErrNotLeader, raft.ErrTransferring, raft.ErrTooEarly, raft.ErrChangeInFlight, raft.ErrNoVoters}

// refuses judges a node that does not make a change it was asked for.
func (p *promises) refuses(id raft.NodeID, change *replica.Change, err error) {
	var nonsense *raft.ChangeError
	if p.on && !errors.As(err, &nonsense) && !slices.ContainsFunc(refusals, func(e error) bool { return errors.Is(err, e) }) {
		p.broken(id, "%v does not %v and has no valid reason: %v", id, change, err)
	}
}

// Asked records a requested membership change.
func (w *Watch) Asked(change *replica.Change) {
	for _, list := range [...]struct {
		ids []raft.NodeID
		of  map[raft.NodeID]bool
	}{{change.Join, w.promises.comers}, {change.Learn, w.promises.learners}, {change.Remove, w.promises.leavers}} {
		for _, id := range list.ids {
			list.of[id] = true
		}
	}
}

// Ended runs the end-of-run checks.
func (w *Watch) Ended() { w.promises.settled() }
