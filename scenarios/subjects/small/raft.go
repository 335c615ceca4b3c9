// Package small is a minimal Raft for learning and for tests. It implements only Figure 2 of the Raft paper.
package small

import (
	"errors"
	"slices"

	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// Message is an RPC of the Raft paper, with its sender and receiver.
type Message struct {
	subject.RPC
	From, To uint64
}

// Raft is one node.
type Raft struct {
	host   *subject.Host
	term   raft.Term
	vote   uint64
	log    []raft.Entry // log[0] has index 1
	commit raft.Index

	role        raft.Role
	ticks       int // since the last heartbeat, or since the leader was heard
	timeout     int // in ticks
	votes       []uint64
	next, match map[uint64]raft.Index // leader only

	// Work for the next Ready.
	written, applied raft.Index
	messages         []*Message
}

// New creates a node from the state on its disk.
func New(h *subject.Host) (subject.Core[*Message], error) {
	r := &Raft{
		host:   h,
		term:   h.Found.Term,
		vote:   h.Found.Vote,
		log:    h.Found.Entries,
		commit: h.Found.Commit,
	}
	r.written = r.last()
	r.drawTimeout()
	return r, nil
}

func (r *Raft) drawTimeout() {
	r.timeout = r.host.ElectionTicks + int(r.host.Draw("timeout", uint64(r.host.ElectionTicks)))
}

// Tick is called at regular intervals.
func (r *Raft) Tick() {
	r.ticks++
	if r.role == raft.Leader && r.ticks >= r.host.HeartbeatTicks {
		r.replicate()
	} else if r.role != raft.Leader && r.ticks >= r.timeout && r.isVoter() {
		r.campaign()
	}
}

// Campaign asks raftsim to call Tick until the election timer fires.
func (r *Raft) Campaign() error { return errors.ErrUnsupported }

func (r *Raft) isVoter() bool { return slices.Contains(r.host.Voters, r.host.ID) }

func (r *Raft) campaign() {
	r.become(raft.Candidate, r.term+1)
	r.ticks = 0
	r.vote = r.host.ID
	r.votes = nil
	// The node's own vote counts once it is durable, which is when a message to itself arrives.
	r.send(r.host.ID, subject.RPC{Kind: raft.MsgVoteReply})
	r.toOthers(func(uint64) subject.RPC {
		return subject.RPC{Kind: raft.MsgRequestVote, Index: r.last(), LogTerm: r.termAt(r.last())}
	})
}

// Propose appends a command to a leader's log.
func (r *Raft) Propose(command []byte) error {
	if r.role != raft.Leader {
		return raft.ErrNotLeader
	}
	r.log = append(r.log, raft.Entry{Index: r.last() + 1, Term: r.term, Kind: raft.EntryCommand, Data: command})
	r.replicate()
	return nil
}

// Step handles a message.
func (r *Raft) Step(m *Message) error {
	if m.Term > r.term {
		r.become(raft.Follower, m.Term)
	}
	current := m.Term == r.term
	switch m.Kind {
	case raft.MsgRequestVote:
		grant := current && (r.vote == 0 || r.vote == m.From) && r.mayLead(m)
		if grant {
			r.vote = m.From
			r.ticks = 0
		}
		r.send(m.From, subject.RPC{Kind: raft.MsgVoteReply, Refused: !grant})
	case raft.MsgVoteReply:
		if current && r.role == raft.Candidate && !m.Refused && !slices.Contains(r.votes, m.From) {
			r.votes = append(r.votes, m.From)
			if 2*len(r.votes) > len(r.host.Voters) {
				r.lead()
			}
		}
	case raft.MsgAppendEntries:
		if !current {
			r.send(m.From, subject.RPC{Kind: raft.MsgAppendReply, Refused: true})
			return nil
		}
		r.become(raft.Follower, m.Term)
		r.ticks = 0
		r.follow(m)
	case raft.MsgAppendReply:
		if current && r.role == raft.Leader {
			if m.Refused {
				r.next[m.From] = max(1, min(r.next[m.From]-1, m.Index+1)) // replies may arrive out of order
			} else {
				r.match[m.From] = max(r.match[m.From], m.Index)
				r.next[m.From] = max(r.next[m.From], m.Index+1)
				r.count()
			}
		}
	}
	return nil
}

// mayLead reports whether a candidate's log is at least as up to date as this node's (Raft paper §5.4.1).
func (r *Raft) mayLead(m *Message) bool {
	last := r.termAt(r.last())
	return m.LogTerm > last || m.LogTerm == last && m.Index >= r.last()
}

// follow appends a leader's entries.
func (r *Raft) follow(m *Message) {
	if m.Index > r.last() || r.termAt(m.Index) != m.LogTerm {
		r.send(m.From, subject.RPC{Kind: raft.MsgAppendReply, Refused: true, Index: min(m.Index-1, r.last())})
		return
	}
	for _, e := range m.Entries {
		if e.Index <= r.last() && r.termAt(e.Index) != e.Term {
			r.log = slices.Clone(r.log[:e.Index-1])
			r.written = min(r.written, r.last())
		}
		if e.Index > r.last() {
			r.log = append(r.log, e)
		}
	}
	end := m.Index + raft.Index(len(m.Entries))
	r.commit = max(r.commit, min(m.Commit, end))
	r.send(m.From, subject.RPC{Kind: raft.MsgAppendReply, Index: end})
}

// lead makes the node leader and appends a no-op entry.
func (r *Raft) lead() {
	r.become(raft.Leader, r.term)
	r.next, r.match = map[uint64]raft.Index{}, map[uint64]raft.Index{}
	for _, id := range r.host.Voters {
		r.next[id] = r.last() + 1
	}
	r.log = append(r.log, raft.Entry{Index: r.last() + 1, Term: r.term})
	r.replicate()
}

// replicate sends every follower the entries that it is missing.
func (r *Raft) replicate() {
	r.ticks = 0
	r.toOthers(func(id uint64) subject.RPC {
		before := r.next[id] - 1
		return subject.RPC{
			Kind:    raft.MsgAppendEntries,
			Index:   before,
			LogTerm: r.termAt(before),
			Entries: r.log[before:],
			Commit:  r.commit,
		}
	})
}

// Persisted lets a leader count its own durable entries like a follower's acknowledgement.
func (r *Raft) Persisted(durable raft.Index) {
	if r.role == raft.Leader {
		r.match[r.host.ID] = durable
		r.count()
	}
}

// count commits the last entry stored on a majority, if it is from the current term (Raft paper §5.4.2).
func (r *Raft) count() {
	var all []raft.Index
	for _, id := range r.host.Voters {
		all = append(all, r.match[id])
	}
	slices.Sort(all)
	if i := all[(len(all)-1)/2]; i > r.commit && r.termAt(i) == r.term {
		r.commit = i
	}
}

// Ready reports the state and the pending work. raftsim stops asking once nothing is new.
func (r *Raft) Ready(out *subject.Ready[*Message]) bool {
	out.Role = r.role
	out.Term = r.term
	out.Vote = r.vote
	out.Commit = r.commit
	out.Entries = r.log[r.written:]
	out.Committed = r.log[r.applied:r.commit]
	for _, m := range r.messages {
		out.Send(m.To, m) // leaves once the state above is durable
	}
	r.written = r.last()
	r.applied = r.commit
	r.messages = nil
	return true
}

// Clone implements [subject.Cloner]. The data of an entry is immutable and can be shared.
func (r *Raft) Clone(m *Message) *Message {
	copied := *m
	copied.Entries = slices.Clone(m.Entries)
	return &copied
}

// Explain implements [subject.Explainer].
func (r *Raft) Explain(m *Message, as *subject.RPC) { *as = m.RPC }

func (r *Raft) last() raft.Index { return raft.Index(len(r.log)) }

func (r *Raft) termAt(i raft.Index) raft.Term {
	if i == 0 {
		return 0
	}
	return r.log[i-1].Term
}

func (r *Raft) become(role raft.Role, term raft.Term) {
	if term > r.term || role != r.role {
		r.drawTimeout()
	}
	if term > r.term {
		r.term = term
		r.vote = 0
	}
	r.role = role
}

func (r *Raft) send(to uint64, m subject.RPC) {
	m.Term = r.term
	r.messages = append(r.messages, &Message{RPC: m, From: r.host.ID, To: to})
}

func (r *Raft) toOthers(m func(id uint64) subject.RPC) {
	for _, id := range r.host.Voters {
		if id != r.host.ID {
			r.send(id, m(id))
		}
	}
}
