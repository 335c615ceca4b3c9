package invariants

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// heard is what messages have told a node, as far as refinement has to know.
type heard struct {
	// nothing is what arrived in an event that brought no message; it is never written.
	arrived, nothing arrival
	tally            tally
	// offers are the snapshots it was sent last.
	offers []offer
	// stood is when it last stood for election.
	stood standing
	// verified is up to where a term's leader has told it what its log holds.
	verified verified
	// toldCommit is the highest commit index that a term's leader has announced, in an append or with a snapshot.
	toldCommit verified
	// earlierCommit is the highest commit index from the terms before that. A new leader may announce a lower one.
	earlierCommit raftdef.Index
	// earlierProven is the result of [node.committable] at the end of those terms.
	earlierProven raftdef.Index
	// termless is the node that has last sent it a TimeoutNow without a term, or None.
	termless raftdef.NodeID
	// unexplained is the last event in which the node received a message of unknown meaning, or 0.
	unexplained uint64
	// received is the last entry that a term's leader has sent it, whether or not the entry fitted its log.
	received   verified
	confirming confirming
	// claimed is the term it has sent entries or snapshots for, or handed over, without having been seen to lead it, 0 for none, and
	// claimedCommit the highest commit index it has told of beyond what was seen.
	claimed       raftdef.Term
	claimedCommit raftdef.Index
	// owing says that the node has said something, or served a read, that it has still to show to be right.
	owing bool
	// batch holds the inputs whose effects the node has yet to show; see [Checker.Batch].
	batch []batched
}

// arrival is the message a node received in an event, if any.
type arrival struct {
	event uint64
	kind  raftdef.MessageKind
	from  raftdef.NodeID
	term  raftdef.Term
	// index and logTerm are of the last entry of a candidate's log or a snapshot, or of the entry before entries.
	index   raftdef.Index
	logTerm raftdef.Term
	// transfer says that the leader wants the candidate that asks for a vote to follow it; that this is so was judged when it asked.
	transfer bool
	commit   raftdef.Index
	entries  []raftdef.Entry
}

// end returns the index of the last entry of an append.
func (a *arrival) end() raftdef.Index { return a.index + raftdef.Index(len(a.entries)) }

// entry returns the entry of an append at an index that it carries.
func (a *arrival) entry(i raftdef.Index) *raftdef.Entry { return &a.entries[i-a.index-1] }

// handsOver says whether it is the word of an earlier term's leader to stand for election in this one, the next: nobody's promise to keep to
// a leader is against that (Raft dissertation §3.10, §4.2.3). Whose promises are to one of a term before that, and not over, were too
// few for a lease, or there would be none to hand over.
func (a *arrival) handsOver(term raftdef.Term) bool {
	return a.kind == raftdef.MsgTimeoutNow && a.term == term-1
}

// in returns what arrived in an event.
func (h *heard) in(event uint64) *arrival {
	if h.arrived.event != event {
		return &h.nothing
	}
	return &h.arrived
}

// verified is up to where a log is a leader's for certain, however far it reaches; or another index that only grows within a term.
type verified struct {
	term  raftdef.Term
	index raftdef.Index
}

// raise moves v forward to a later term, or to a higher index in the same term.
func (v *verified) raise(term raftdef.Term, i raftdef.Index) {
	if term > v.term || term == v.term && i > v.index {
		*v = verified{term, i}
	}
}

// covers reports whether v has reached an index in the given term.
func (v verified) covers(term raftdef.Term, i raftdef.Index) bool {
	return v.term == term && v.index >= i
}

// standing is the log that a candidate stands with, and whether it does so at the word of a leader that hands over.
type standing struct {
	term    raftdef.Term
	index   raftdef.Index
	logTerm raftdef.Term
	handed  bool
}

// offer is a snapshot.
type offer struct {
	index raftdef.Index
	term  raftdef.Term
}

// mostOffers is how many are remembered: a follower writes one, and on a slow disk may be sent many others meanwhile.
const mostOffers = 4096

// forgetOffers drops the offers of what is committed at the node already: they change nothing any more.
func (h *heard) forgetOffers(commit raftdef.Index) {
	h.offers = slices.DeleteFunc(h.offers, func(o offer) bool { return o.index < commit })
}

func (h *heard) offered(i raftdef.Index, t raftdef.Term) bool {
	return slices.Contains(h.offers, offer{i, t})
}

func (h *heard) offer(i raftdef.Index, t raftdef.Term) {
	if h.offered(i, t) {
		return
	}
	if len(h.offers) == mostOffers {
		h.offers = slices.Delete(h.offers, 0, 1)
	}
	h.offers = append(h.offers, offer{i, t})
}

// tally is what others have answered a node in a term: votesGranted and matchIndex of Ongaro's TLA+ specification.
type tally struct {
	term raftdef.Term
	// by has, by NodeID, what the node of that name said that was heard of first in the term.
	by []answer
	// others are other nodes of the same names: the disk was wiped, and what one has promised the next does not know of.
	others []answer
	// nothing is what who has not answered has said; it is never written.
	nothing answer
}

// answer is of the node of that name and incarnation.
type answer struct {
	from        raftdef.NodeID
	incarnation raftdef.Incarnation
	vote        bool
	match       raftdef.Index
	// round is the last of the node's that it has answered.
	round uint64
}

// of returns the place for what the sender of an answer says, nil when there is none of that name.
func (t *tally) of(m *raftdef.Message) *answer {
	if m.From > mostNodes {
		return nil
	}
	if t.term != m.Term {
		t.term, t.others = m.Term, t.others[:0]
		clear(t.by)
	}
	for raftdef.NodeID(len(t.by)) <= m.From {
		t.by = append(t.by, answer{})
	}
	a := &t.by[m.From]
	switch a.incarnation {
	case m.Incarnation:
		return a
	case 0:
		a.from, a.incarnation = m.From, m.Incarnation
		return a
	}
	for k := range t.others {
		if a = &t.others[k]; a.from == m.From && a.incarnation == m.Incarnation {
			return a
		}
	}
	t.others = append(t.others, answer{from: m.From, incarnation: m.Incarnation})
	return &t.others[len(t.others)-1]
}

// said returns what a member has answered in a term; it is not to be altered.
func (t *tally) said(term raftdef.Term, m *raftdef.Member) *answer {
	if t.term != term || m.ID >= raftdef.NodeID(len(t.by)) {
		return &t.nothing
	}
	if a := &t.by[m.ID]; a.incarnation == m.Incarnation {
		return a
	}
	for k := range t.others {
		if a := &t.others[k]; a.from == m.ID && a.incarnation == m.Incarnation {
			return a
		}
	}
	return &t.nothing
}

// Received records that a node is about to handle a message. The node's next observation is checked against it. The
// entries' data is retained until the next message; the message itself is not.
func (c *Checker) Received(at Moment, m *raftdef.Message) {
	if !c.Knows(m) {
		c.ReceivedNews(at, m)
	}
}

// ReceivedUnexplained records that a node is about to handle a message whose meaning is unknown. Such a message may
// justify any step, so refinement is not checked for this event. All other properties are.
func (c *Checker) ReceivedUnexplained(at Moment, to raftdef.NodeID) {
	if n := c.known(to); n != nil {
		n.unexplained = at.Event
	}
}

// ReceivedNews is like [Checker.Received], for a message for which [Checker.Knows] has already returned false.
func (c *Checker) ReceivedNews(at Moment, m *raftdef.Message) {
	if !c.checks(refinement) {
		return
	}
	n := c.node(m.To)
	if n == nil {
		c.told = true
		return
	}
	if !c.told {
		c.told = true
		if c.Knows(m) {
			return
		}
	}
	a := &n.arrived
	a.event, a.kind, a.from, a.term = at.Event, m.Kind, m.From, m.Term
	switch m.Kind {
	case raftdef.MsgAppendEntries:
		p := &m.Append
		a.index, a.logTerm, a.commit, a.entries = p.PrevIndex, p.PrevTerm, p.Commit, p.Entries
		n.learnCommit(m.Term, p.Commit)
		if len(p.Entries) > 0 {
			n.received.raise(m.Term, p.PrevIndex+raftdef.Index(len(p.Entries)))
		}
		n.askToConfirm(at, m)
		n.verify(a)
	case raftdef.MsgAppendReply:
		n.takeRound(m)
		if m.AppendReply.Success {
			n.takeMatch(m, m.AppendReply.Match)
		}
	case raftdef.MsgTimeoutNow:
		if m.Term == 0 {
			n.termless = m.From
		}
	case raftdef.MsgReadIndex:
		c.note(n, at, m)
	case raftdef.MsgReadIndexReply:
		c.learn(n, m)
	case raftdef.MsgRequestVote:
		a.index, a.logTerm, a.transfer = m.RequestVote.LastIndex, m.RequestVote.LastTerm, m.RequestVote.Transfer
	case raftdef.MsgVoteReply:
		r, was := &m.VoteReply, &n.seen
		same := r.LastIndex == 0 || r.LastIndex == was.last && r.LastTerm == n.termAt(was.last) // who asked may have had another log
		if r.Granted && was.role == raftdef.Candidate && was.term == m.Term && (r.Candidate == n.incarnation || n.incarnation == 0) && same {
			if a := n.tally.of(m); a != nil {
				a.vote = true
			}
		}
	case raftdef.MsgInstallSnapshot:
		a.index, a.logTerm = m.Install.Index, m.Install.Term
		n.forgetOffers(n.seen.commit)
		n.offer(m.Install.Index, m.Install.Term)
		n.learnCommit(m.Term, a.index)
	case raftdef.MsgInstallReply:
		if m.InstallReply.Done {
			n.takeMatch(m, m.InstallReply.Index)
		}
	}
}

// learnCommit records a commit index from the leader of a term.
func (n *node) learnCommit(term raftdef.Term, commit raftdef.Index) {
	if term > n.toldCommit.term {
		n.earlierCommit = max(n.earlierCommit, n.toldCommit.index)
		n.earlierProven = n.committable()
	}
	n.toldCommit.raise(term, commit)
}

// Knows reports whether a message carries no new information, like most idle heartbeats. If so, the caller can skip
// [Checker.Received].
func (c *Checker) Knows(m *raftdef.Message) bool {
	if m.To >= raftdef.NodeID(len(c.nodes)) {
		return false
	}
	n := &c.nodes[m.To]
	if m.Term != n.seen.term || !c.told {
		return false
	}
	switch m.Kind {
	case raftdef.MsgAppendEntries:
		p, v := &m.Append, &n.verified
		return len(p.Entries) == 0 && p.PrevIndex <= v.index && v.term == m.Term && p.Commit <= n.seen.commit &&
			(p.Round == 0 || p.Round <= n.confirming.round && m.Term == n.confirming.term)
	case raftdef.MsgAppendReply:
		t := &n.tally
		if t.term != m.Term || m.From >= raftdef.NodeID(len(t.by)) {
			return false
		}
		a := &t.by[m.From]
		return a.incarnation == m.Incarnation && m.AppendReply.Match <= a.match && m.AppendReply.Round <= a.round
	}
	return false
}

// verify notes what a follower may acknowledge once it has taken a message's entries.
func (n *node) verify(a *arrival) {
	v, end := &n.verified, a.end()
	if a.term == v.term && end <= v.index || a.term < n.seen.term || !n.follows(a) && !n.followsBatch(a) {
		return
	}
	if a.term != v.term {
		v.term, v.index = a.term, 0
	}
	v.index = max(v.index, end)
}

// verifiedIn is up to where a node's log is known to be that of a term's leader.
func (h *heard) verifiedIn(term raftdef.Term) raftdef.Index {
	if h.verified.term != term {
		return 0
	}
	return h.verified.index
}

// matchedIn is like verifiedIn, but includes the node's acknowledgements, which outlast a restart.
func (n *node) matchedIn(term raftdef.Term) raftdef.Index {
	end := n.verifiedIn(term)
	if n.acked.term == term {
		end = max(end, n.acked.index)
	}
	if n.replied.term == term {
		end = max(end, n.replied.index)
	}
	return end
}

// takeMatch notes that a follower has the log of its leader up to an index.
func (n *node) takeMatch(m *raftdef.Message, i raftdef.Index) {
	if n.seen.role != raftdef.Leader || n.seen.term != m.Term {
		return
	}
	if a := n.tally.of(m); a != nil && i > a.match {
		a.match = i
	}
}

// Sent records that a node sent a message. Call it before observing the node. It returns the first violation or nil,
// and does not retain the message.
func (c *Checker) Sent(at Moment, m *raftdef.Message) *Violation {
	n := c.node(m.From)
	if n != nil {
		c.recordSent(n, at, m)
	}
	if c.first != nil || n == nil || !c.told {
		return c.first
	}
	switch m.Kind {
	case raftdef.MsgAppendEntries:
		return c.report(at, c.sendsEntries(n, m))
	case raftdef.MsgAppendReply:
		if r := &m.AppendReply; r.Success && (r.Match > n.verified.index || m.Term != n.verified.term) && !n.mayAcknowledge(m.Term, r.Match) {
			return c.report(at, violation(failure.AcksUnverified,
				facts{Node: n.id, Peer: m.To, Term: m.Term, Index: r.Match, Last: n.verifiedIn(m.Term)}, n.id, m.To))
		}
		if m.AppendReply.Round > 0 {
			return c.report(at, c.confirmsLeader(n, m))
		}
	case raftdef.MsgInstallSnapshot:
		return c.report(at, c.sendsSnapshot(n, m))
	case raftdef.MsgTimeoutNow:
		n.claim(m.Term, 0)
	case raftdef.MsgRequestVote:
		return c.report(at, c.asksForVote(n, m, n.heard.in(at.Event)))
	case raftdef.MsgReadIndexReply:
		n.tell(at, m)
	}
	return nil
}

// recordSent records the facts that justify later steps. It does not wait for the first delivery, as the checks do,
// because a node may have sent any number of messages by then.
func (c *Checker) recordSent(n *node, at Moment, m *raftdef.Message) {
	switch {
	case m.Kind == raftdef.MsgAppendEntries:
		n.round = max(n.round, m.Append.Round)
	case m.Kind == raftdef.MsgAppendReply && m.AppendReply.Success:
		n.replied.raise(m.Term, m.AppendReply.Match)
	case m.Kind == raftdef.MsgReadIndex && c.checks(refinement):
		c.ask(n, at, m)
	}
}

// mayAcknowledge reports whether a node may acknowledge an index that no message of the term has verified: the entry
// is committed, in a prefix of the leader's log, or the end of a snapshot that the node was sent. A reply that leaves
// after its term was right in its time.
func (n *node) mayAcknowledge(term raftdef.Term, i raftdef.Index) bool {
	return i <= max(n.seen.base, n.seen.commit) || term < n.seen.term || i <= n.log.last() && n.hasLeadersLog(term) ||
		slices.ContainsFunc(n.offers, func(o offer) bool { return o.index == i })
}

// claim notes what a message says of the node that the node has not shown yet: it has to by the end of the event.
func (n *node) claim(term raftdef.Term, commit raftdef.Index) {
	if n.seen.role != raftdef.Leader || n.seen.term != term {
		n.claimed, n.owing = term, true
	}
	if commit > n.seen.commit {
		n.claimedCommit, n.owing = max(n.claimedCommit, commit), true
	}
}

// sendsEntries is about AppendEntries. What the log has not shown yet the node has just written itself.
func (c *Checker) sendsEntries(n *node, m *raftdef.Message) *Violation {
	p, log := &m.Append, &n.log
	n.claim(m.Term, p.Commit)
	if m.Term < n.seen.term {
		return nil // it has waited for the disk, and the log may have changed since
	}
	last, term := p.PrevIndex, p.PrevTerm
	for range 2 {
		own := m.Term
		if last <= log.last() {
			own = log.term(last)
		}
		if own != term && last >= log.base {
			return violation(failure.SendsOtherEntry,
				facts{Node: n.id, Peer: m.To, Term: m.Term, Index: last, EntryTerm: term, OtherEntryTerm: own})
		}
		if len(p.Entries) == 0 {
			break
		}
		e := &p.Entries[len(p.Entries)-1]
		last, term = e.Index, e.Term
	}
	return nil
}

// sendsSnapshot is about InstallSnapshot.
func (c *Checker) sendsSnapshot(n *node, m *raftdef.Message) *Violation {
	p := &m.Install
	n.claim(m.Term, p.Index)
	if c.committed.has(p.Index) && c.committed.term(p.Index) != p.Term {
		return violation(failure.SendsWrongSnapshot,
			facts{Node: n.id, Peer: m.To, Index: p.Index, EntryTerm: p.Term, OtherEntryTerm: c.committed.term(p.Index)})
	}
	return nil
}

// asksForVote is about RequestVote; a is what arrived in the event in which it leaves.
func (c *Checker) asksForVote(n *node, m *raftdef.Message, a *arrival) *Violation {
	p, s := &m.RequestVote, n.stood
	if m.Term < s.term {
		return nil // it has waited for the disk
	}
	if s.term != m.Term {
		s = standing{m.Term, n.log.last(), n.log.term(n.log.last()), a.handsOver(m.Term)} // it is just standing
		changesLog := func(in batched) bool { return in.conflict != 0 || (in.fits && len(in.entries) > 0) }
		if slices.ContainsFunc(n.batch, changesLog) {
			s.index, s.logTerm = p.LastIndex, p.LastTerm // its log has yet to show the change
		}
	}
	switch {
	case s.index != p.LastIndex || s.logTerm != p.LastTerm:
		return violation(failure.WrongLogClaimed, facts{
			Node: n.id, Peer: m.To, Term: m.Term, Last: s.index,
			EntryTerm: s.logTerm, OtherLast: p.LastIndex, OtherEntryTerm: p.LastTerm,
		})
	case p.Transfer && !s.handed && n.termless != raftdef.None:
		f := failure.Formerly(facts{Node: n.termless, Peer: n.id}, failure.TransferClaimed)
		return violation(failure.TransferWithoutTerm, f)
	case p.Transfer && !s.handed:
		return violation(failure.TransferClaimed, facts{Node: n.id, Peer: m.To, Term: m.Term, OtherTerm: m.Term - 1})
	}
	return nil
}

// keepsClaims asks, after an event, whether a node is what it said in messages, and was right to serve reads.
func (c *Checker) keepsClaims(at Moment, n *node) {
	term, commit := n.claimed, n.claimedCommit
	n.claimed, n.claimedCommit, n.owing = 0, 0, false
	if term != 0 && c.leaders[term] != n.id {
		c.record(at, violation(failure.SendsAsNonLeader, facts{Node: n.id, Term: term}))
	}
	if commit > n.seen.commit {
		c.record(at, n.announcesTooMuch(commit))
	}
	c.servesReads(at, n)
}

// announcesTooMuch reports a message whose commit index exceeds the observed one. A sole voter on a blocking host may
// commit an entry as it appends it, which is observed only after the sync. Its bug is then the early message, and its
// own commit index may well equal the announced one.
func (n *node) announcesTooMuch(commit raftdef.Index) *Violation {
	f := facts{Node: n.id, Index: commit, Commit: n.seen.commit}
	alone := n.shown != nil && !n.shown.Joint() && len(n.shown.Voters) == 1 && n.shown.Voter(n.id)
	if alone && n.seen.durable < commit && commit <= n.seen.last {
		return violation(failure.AnnouncesUnsynced, failure.Formerly(f, failure.AnnouncesUncommitted))
	}
	return violation(failure.AnnouncesUncommitted, f)
}

// forget is for a node that goes down.
func (h *heard) forget() { *h = heard{tally: tally{by: h.tally.by}, offers: h.offers[:0]} }
