package subject_test

import (
	"encoding/json"
	"errors"
	"slices"

	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// paperCore follows the paper where etcd's raft does not: it uses a configuration as soon as it is in its log, and only
// its leader serves reads. switches selects habits and bugs.
type paperCore struct {
	switches     []string
	host         *subject.Host
	role         raftdef.Role
	term         raftdef.Term
	vote, leader uint64
	// log starts with the last entry of the snapshot, and configs with its members.
	log     []raftdef.Entry
	configs []subject.Members

	commit, applied, written raftdef.Index
	elapsed, timeout, round  int
	votes                    map[uint64]bool
	next, match              map[uint64]raftdef.Index
	rounds                   map[uint64]int
	reads                    []paperRead
	installed                *subject.Snapshot
	outbox                   []*paperMessage
	changed                  bool
}

type paperMessage struct {
	subject.RPC
	From, To uint64
	// Hint is the previous index to try after a rejection. Round numbers the broadcasts, and so confirms reads.
	Hint  raftdef.Index
	Round int
}

type paperRead struct {
	subject.Read
	round int
}

// paper returns an adapter that makes both declarations.
func paper(switches ...string) subject.Stepped[*paperMessage] {
	return subject.Stepped[*paperMessage]{
		Name: "paper", Blocking: true, Batches: true, SingleChanges: !slices.Contains(switches, "joint"),
		Lacks:           []string{subject.FlowControl, subject.PreVote, subject.CheckQuorum},
		LeaderOnlyReads: true,
		MembersOnAppend: func(_ subject.Members, e raftdef.Entry) (after subject.Members, err error) {
			err = json.Unmarshal(e.Data, &after)
			return after, err
		},
		New: func(host *subject.Host) (subject.Core[*paperMessage], error) {
			f := &host.Found
			c := &paperCore{switches: switches, host: host, term: f.Term, vote: f.Vote}
			if c.restore(&subject.Snapshot{Members: subject.Members{Voters: host.Founders}}); f.Snapshot != nil {
				c.restore(f.Snapshot)
			}
			c.add(f.Entries...)
			if c.has("boot-ignores-changes") {
				c.configs = c.configs[:1]
			}
			c.written, c.commit = c.last(), max(c.commit, f.Commit)
			c.restartTimer()
			return c, nil
		},
	}
}

func (c *paperCore) has(name string) bool                  { return slices.Contains(c.switches, name) }
func (c *paperCore) base() raftdef.Index                   { return c.log[0].Index }
func (c *paperCore) last() raftdef.Index                   { return c.log[len(c.log)-1].Index }
func (c *paperCore) termAt(i raftdef.Index) raftdef.Term   { return c.log[i-c.base()].Term }
func (c *paperCore) Match(id uint64) raftdef.Index         { return c.match[id] }
func (*paperCore) Clone(m *paperMessage) *paperMessage     { return new(*m) }
func (*paperCore) Explain(m *paperMessage, r *subject.RPC) { *r = m.RPC }

func (c *paperCore) between(after, through raftdef.Index) []raftdef.Entry {
	return slices.Clip(c.log[after+1-c.base() : through+1-c.base()])
}

func (c *paperCore) restore(s *subject.Snapshot) {
	c.log, c.configs = []raftdef.Entry{{Index: s.Index, Term: s.Term}}, []subject.Members{s.Members}
	c.commit, c.applied, c.written, c.changed = s.Index, s.Index, s.Index, true
}

func (c *paperCore) Compact(to raftdef.Index) error {
	c.log = c.log[max(to, c.base())-c.base():]
	return nil
}

func (c *paperCore) add(entries ...raftdef.Entry) {
	c.log, c.changed = append(c.log, entries...), true
	for _, e := range entries {
		if e.Kind != raftdef.EntryConfiguration {
			continue
		}
		var m subject.Members
		if err := json.Unmarshal(e.Data, &m); err != nil {
			c.host.Fail(err)
		}
		m.Since = e.Index
		c.configs = append(c.configs, m)
	}
}

func (c *paperCore) committedMembers() subject.Members {
	for _, m := range slices.Backward(c.configs) {
		if m.Since <= c.commit {
			return m
		}
	}
	return c.configs[0]
}

func (c *paperCore) members() subject.Members {
	if c.has("on-commit") {
		return c.committedMembers()
	}
	return c.configs[len(c.configs)-1]
}

func isVoter(m subject.Members, id uint64) bool {
	return slices.Contains(m.Voters, id) || slices.Contains(m.Outgoing, id)
}

// mayLead includes a node whose removal is not committed (dissertation §4.2.2).
func (c *paperCore) mayLead() bool {
	return isVoter(c.members(), c.host.ID) || isVoter(c.committedMembers(), c.host.ID)
}

func (c *paperCore) peers() []uint64 {
	m := c.members()
	ids := slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.Voters, m.Outgoing, m.Learners))))
	return slices.DeleteFunc(ids, func(id uint64) bool { return id == c.host.ID })
}

func (c *paperCore) quorum(counts func(id uint64) bool) bool {
	majority := func(voters []uint64) bool {
		return len(voters) == 0 || 2*len(slices.DeleteFunc(slices.Clone(voters), counts)) < len(voters)
	}
	m := c.members()
	return majority(m.Voters) && (majority(m.Outgoing) || c.has("ignores-outgoing"))
}

func (c *paperCore) restartTimer() {
	c.elapsed, c.timeout = 0, c.host.ElectionTicks+int(c.host.Draw("timeout", uint64(c.host.ElectionTicks)))
}

func (c *paperCore) send(to uint64, rpc subject.RPC) *paperMessage {
	rpc.Term = c.term
	m := &paperMessage{RPC: rpc, From: c.host.ID, To: to}
	c.outbox, c.changed = append(c.outbox, m), true
	return m
}

func (c *paperCore) Tick() {
	c.elapsed++
	switch {
	case c.role == raftdef.Leader && c.elapsed >= c.host.HeartbeatTicks:
		c.elapsed = 0
		c.broadcast()
	case c.role != raftdef.Leader && c.elapsed >= c.timeout:
		c.campaign()
	}
}

func (c *paperCore) Campaign() error {
	c.campaign()
	return nil
}

func (c *paperCore) campaign() {
	c.restartTimer()
	if !c.mayLead() {
		return
	}
	c.role, c.term, c.vote, c.leader, c.votes = raftdef.Candidate, c.term+1, c.host.ID, 0, map[uint64]bool{}
	c.send(c.host.ID, subject.RPC{Kind: raftdef.MsgVoteReply}) // arrives once the vote is durable
	for _, id := range c.peers() {
		c.send(id, subject.RPC{Kind: raftdef.MsgRequestVote, Index: c.last(), LogTerm: c.termAt(c.last())})
	}
}

func (c *paperCore) follow(leader uint64) {
	if c.role == raftdef.Leader || leader != 0 {
		c.restartTimer()
	}
	c.role, c.leader, c.reads, c.changed = raftdef.Follower, leader, nil, true
}

func (c *paperCore) Step(m *paperMessage) error {
	// A removed node must not disrupt the others (dissertation §4.2.3).
	led := c.role == raftdef.Leader || c.leader != 0 && c.elapsed < c.host.ElectionTicks
	if m.Kind == raftdef.MsgRequestVote && led && !isVoter(c.members(), m.From) {
		return nil
	}
	if m.Term > c.term {
		c.term, c.vote = m.Term, 0
		c.follow(0)
	}
	current, fromLeader := m.Term == c.term, m.Kind == raftdef.MsgAppendEntries || m.Kind == raftdef.MsgInstallSnapshot
	switch {
	case m.Kind == raftdef.MsgRequestVote:
		lastTerm := c.termAt(c.last())
		grant := current && (c.vote == 0 || c.vote == m.From) &&
			(m.LogTerm > lastTerm || m.LogTerm == lastTerm && m.Index >= c.last())
		if grant {
			c.vote = m.From
			c.restartTimer()
		}
		c.send(m.From, subject.RPC{Kind: raftdef.MsgVoteReply, Refused: !grant})
	case fromLeader && !current:
		c.send(m.From, subject.RPC{Kind: raftdef.MsgAppendReply, Refused: true})
	case fromLeader:
		return c.accept(m)
	case m.Kind == raftdef.MsgVoteReply && current && c.role == raftdef.Candidate && !m.Refused:
		c.votes[m.From] = true
		if c.quorum(func(id uint64) bool { return c.votes[id] }) {
			return c.lead()
		}
	case m.Kind == raftdef.MsgAppendReply && current && c.role == raftdef.Leader && m.Round != 0:
		c.replied(m)
	}
	return nil
}

func (c *paperCore) lead() error {
	c.role, c.leader, c.elapsed = raftdef.Leader, c.host.ID, 0
	c.next, c.match, c.rounds = map[uint64]raftdef.Index{}, map[uint64]raftdef.Index{}, map[uint64]int{}
	if c.has("repeats-members") {
		return c.proposeMembers(c.members())
	}
	return c.propose(raftdef.EntryNoop, nil)
}

func (c *paperCore) accept(m *paperMessage) (err error) {
	c.follow(m.From)
	reply := c.send(m.From, subject.RPC{Kind: raftdef.MsgAppendReply, Index: m.Index})
	reply.Round, reply.Hint = m.Round, c.commit
	matches := m.Index < c.base() || m.Index <= c.last() && c.termAt(m.Index) == m.LogTerm
	switch {
	case m.Kind == raftdef.MsgInstallSnapshot && !matches:
		if c.installed, err = subject.DecodeSnapshot(m.Snapshot); err != nil {
			return err
		}
		configs := c.configs
		if c.restore(c.installed); c.has("install-ignores-members") {
			c.configs = configs
		}
	case !matches:
		reply.Refused = true
	default:
		c.merge(m.Entries)
		reply.Index += raftdef.Index(len(m.Entries))
		c.commit = max(c.commit, min(m.Commit, reply.Index))
	}
	return nil
}

func (c *paperCore) merge(entries []raftdef.Entry) {
	for _, e := range entries {
		if e.Index > c.base() && e.Index <= c.last() && c.termAt(e.Index) != e.Term {
			c.log, c.written = slices.Clip(c.log[:e.Index-c.base()]), min(c.written, e.Index-1)
			if !c.has("keeps-truncated-change") {
				c.configs = slices.DeleteFunc(c.configs, func(m subject.Members) bool { return m.Since >= e.Index })
			}
		}
		if e.Index > c.last() {
			c.add(e)
		}
	}
}

func (c *paperCore) replied(m *paperMessage) {
	id := m.From
	c.rounds[id], c.changed = max(c.rounds[id], m.Round), true
	if !m.Refused {
		c.match[id], c.next[id] = max(c.match[id], m.Index), max(c.next[id], m.Index+1)
		c.advance()
	} else if m.Index > c.match[id] {
		c.next[id] = max(c.match[id], m.Hint) + 1 // the next broadcast sends the entries
	}
}

func (c *paperCore) Persisted(durable raftdef.Index) {
	if c.role == raftdef.Leader {
		c.match[c.host.ID] = durable
		c.advance()
	}
}

func (c *paperCore) advance() {
	for i := c.last(); i > c.commit && c.termAt(i) == c.term; i-- {
		if c.quorum(func(id uint64) bool { return c.match[id] >= i }) {
			c.commit, c.changed = i, true
		}
	}
	if m := c.members(); len(m.Outgoing) > 0 && m.Since <= c.commit {
		if err := c.proposeMembers(subject.Members{Voters: m.Voters, Learners: m.Learners}); err != nil {
			c.host.Fail(err)
		}
	}
	if !c.mayLead() {
		c.broadcast()
		c.follow(0)
	}
}

func (c *paperCore) broadcast() {
	c.round++
	for _, id := range c.peers() {
		if c.next[id] == 0 {
			c.next[id] = c.last()
		}
		rpc := subject.RPC{Kind: raftdef.MsgAppendEntries, Index: c.next[id] - 1, Commit: c.commit}
		if rpc.Index < c.base() {
			s := c.host.Snapshot()
			rpc = subject.RPC{Kind: raftdef.MsgInstallSnapshot, Index: s.Index, LogTerm: s.Term, Snapshot: s.Encode()}
		} else {
			rpc.LogTerm, rpc.Entries = c.termAt(rpc.Index), c.between(rpc.Index, min(rpc.Index+128, c.last()))
		}
		c.send(id, rpc).Round = c.round
	}
}

func (c *paperCore) propose(kind raftdef.EntryKind, data []byte) error {
	if c.role != raftdef.Leader {
		return raftdef.ErrNotLeader
	}
	c.add(raftdef.Entry{Index: c.last() + 1, Term: c.term, Kind: kind, Data: data})
	c.broadcast()
	return nil
}

func (c *paperCore) Propose(command []byte) error { return c.propose(raftdef.EntryCommand, command) }

func (c *paperCore) proposeMembers(m subject.Members) error {
	data, err := json.Marshal(m)
	if err != nil {
		return err
	}
	return c.propose(raftdef.EntryConfiguration, data)
}

func (c *paperCore) ChangeMembers(changes []subject.MemberChange) error {
	old := c.configs[len(c.configs)-1]
	if old.Since > c.commit && !c.has("overlapping-changes") {
		return errors.New("another change is in progress")
	}
	if c.termAt(c.commit) != c.term && !c.has("joint") && !c.has("changes-at-once") {
		return errors.New("no entry of this term is committed")
	}
	m := subject.Members{Voters: slices.Clone(old.Voters), Learners: slices.Clone(old.Learners)}
	for _, change := range changes {
		named := func(id uint64) bool { return id == change.ID }
		m.Voters, m.Learners = slices.DeleteFunc(m.Voters, named), slices.DeleteFunc(m.Learners, named)
		switch change.To {
		case subject.Voter:
			m.Voters = append(m.Voters, change.ID)
		case subject.Learner:
			m.Learners = append(m.Learners, change.ID)
		}
		delete(c.match, change.ID)
	}
	if c.has("joint") && !slices.Equal(m.Voters, old.Voters) {
		m.Outgoing = old.Voters
	}
	return c.proposeMembers(m)
}

func (c *paperCore) ReadIndex(context []byte) {
	if c.role == raftdef.Leader && (c.termAt(c.commit) == c.term || c.has("reads-before-commit")) {
		c.broadcast()
		c.reads, c.changed = append(c.reads, paperRead{subject.Read{Index: c.commit, Context: context}, c.round}), true
	}
}

func (c *paperCore) Ready(out *subject.Ready[*paperMessage]) bool {
	if !c.changed {
		return false
	}
	out.Role, out.Leader, out.Term, out.Vote, out.Commit = c.role, c.leader, c.term, c.vote, c.commit
	out.Snapshot, out.Entries = c.installed, c.between(c.written, c.last())
	out.Committed = c.between(c.applied, c.commit)
	if m := c.committedMembers(); m.Since > c.applied {
		out.Members = &m
	}
	confirms := func(id uint64) bool { return id == c.host.ID || c.rounds[id] >= c.reads[0].round }
	for len(c.reads) > 0 && (c.quorum(confirms) || c.has("reads-unconfirmed")) {
		out.Reads, c.reads = append(out.Reads, c.reads[0].Read), c.reads[1:]
	}
	for _, m := range c.outbox {
		out.Send(m.To, m)
	}
	c.changed, c.written, c.applied, c.installed, c.outbox = false, c.last(), c.commit, nil, nil
	return true
}
