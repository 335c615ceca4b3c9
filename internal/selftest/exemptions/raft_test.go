package exemptions_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
)

// onset is when the bugs begin that would otherwise keep a cluster from starting.
const onset = time.Second

// change is a switch of the built-in Raft. Any field may be zero.
type change struct {
	declare func(*subject.Subject)
	boot    func(*node, *nodeenv.Options) error
	// receive and request report whether they have consumed their input. send and receive may edit the message.
	receive func(*node, *raftdef.Message) bool
	request func(*node, nodeenv.ClientID, *kv.Request) bool
	send    func(*node, *raftdef.Message)
	// timerDelay is added to every timer. staysSlow keeps a slow state machine from getting its full speed back.
	timerDelay time.Duration
	staysSlow  bool
}

func lacks(c capability.Capability) change {
	return change{declare: func(s *subject.Subject) { s.Declared.Have &^= c }}
}

func has(c capability.Capability) change {
	return change{declare: func(s *subject.Subject) { s.Declared.Have |= c }}
}

func ignores(kind raftdef.MessageKind, when func(*node, *raftdef.Message) bool) change {
	return change{receive: func(n *node, m *raftdef.Message) bool { return m.Kind == kind && when(n, m) }}
}

func configures(edit func(*node, *nodeenv.Options)) change {
	return change{boot: func(n *node, o *nodeenv.Options) error {
		edit(n, o)
		return nil
	}}
}

// changes has the declarations, the correct designs and the bugs, in this order.
var changes = map[string]change{
	"opaque":         lacks(capability.NodeState | capability.RPCs),
	"no-client":      lacks(capability.KeyValue),
	"write-only":     lacks(capability.KeyValue &^ capability.Writes),
	"plain-client":   lacks(capability.Sessions | capability.CAS),
	"declares-stale": lacks(capability.LeaderReads | capability.FollowerReads),
	"state-machine":  has(capability.StateMachine),
	"program":        has(capability.Sandboxed),
	"own-membership": has(capability.OwnMembership),
	"declares-early": {declare: func(s *subject.Subject) { s.Declared.WritesOnlyAccepted = true }},
	"exact-timers":   {declare: func(s *subject.Subject) { s.ExactTimers = true }},
	"waives-timers": {declare: func(s *subject.Subject) {
		s.Declared.Have |= capability.ServerFile
		s.Unjudged = []string{capability.PromiseTimers}
	}},
	"waives-commits":  {declare: func(s *subject.Subject) { s.Unjudged = []string{"committed-entries"} }},
	"waives-promises": {declare: func(s *subject.Subject) { s.Unjudged = []string{"promises"} }},

	"without-pre-vote": configures(func(_ *node, o *nodeenv.Options) { o.PreVote, o.CheckQuorum = false, false }),
	// As in etcd's raft, a candidate's higher term restarts the election timer. For 20 seconds, n1 has the bad luck of
	// drawing the longest timeout.
	"n1-is-unlucky": {
		boot: func(n *node, o *nodeenv.Options) error {
			if n.id == 1 {
				o.Timeouts.ElectionMin = o.Timeouts.ElectionMax - time.Microsecond
			}
			return nil
		},
		receive: func(n *node, m *raftdef.Message) bool {
			unlucky := n.id == 1 && n.env.Now() < 20*time.Second
			if unlucky && m.Kind == raftdef.MsgRequestVote && m.Term > n.Core().Term() {
				n.env.SetTimer(nodeenv.TimerElection, n.env.Now()+n.timeouts.ElectionMax)
			}
			return false
		},
	},
	// A node that may have lost its log votes only once it has heard from both of its peers.
	"empty-log-waits-for-all": ignores(raftdef.MsgRequestVote, func(n *node, _ *raftdef.Message) bool {
		return n.Core().Status().LastIndex == 0 && len(n.heard) < 2
	}),
	"short-rpc-deadline": {
		declare: func(s *subject.Subject) { s.Declared.Cluster.MaxLatency = 15 * time.Millisecond },
		receive: func(n *node, m *raftdef.Message) bool {
			return m.Kind == raftdef.MsgAppendReply && n.roundTrip > 35*time.Millisecond
		},
	},
	"gives-up-on-slow-requests": {request: func(n *node, _ nodeenv.ClientID, _ *kv.Request) bool {
		return 2*n.roundTrip > n.timeouts.ElectionMax
	}},
	// The leader never lowers matchIndex, as in the paper, and a follower that has lost entries keeps running.
	"keeps-match-index": {send: func(_ *node, m *raftdef.Message) { m.Append.Acknowledged = 0 }},
	"has-no-api":        {request: func(*node, nodeenv.ClientID, *kv.Request) bool { return true }},
	"reads-locally": {request: func(n *node, c nodeenv.ClientID, q *kv.Request) bool {
		return q.Op == kv.Get && n.answer(c, q, n.Store().Get(q.Key))
	}},
	"answers-early": {request: func(n *node, c nodeenv.ClientID, q *kv.Request) bool {
		if q.Op == kv.Put && n.leads() {
			n.answer(c, q, "")
		}
		return false
	}},

	"stops-committing": ignores(raftdef.MsgAppendReply, func(n *node, _ *raftdef.Message) bool { return n.ailing() }),
	"stops-electing":   ignores(raftdef.MsgVoteReply, func(n *node, _ *raftdef.Message) bool { return n.ailing() }),
	"elects-late": ignores(raftdef.MsgVoteReply, func(n *node, _ *raftdef.Message) bool {
		return n.ailing() && n.env.Now() < 2*onset
	}),
	"commit-needs-all": ignores(raftdef.MsgAppendReply, func(n *node, m *raftdef.Message) bool {
		third := 1 + 2 + 3 - n.id - m.From
		return n.env.Now()-n.heard[third] > n.timeouts.ElectionMax
	}),
	"n3-stops-appending": ignores(raftdef.MsgAppendEntries, func(n *node, m *raftdef.Message) bool {
		return n.id == 3 && n.ailing() && len(m.Append.Entries) > 0
	}),
	"catch-up-stops": ignores(raftdef.MsgAppendEntries, func(n *node, m *raftdef.Message) bool {
		return n.booted > 0 && m.Append.PrevIndex > 700 && len(m.Append.Entries) > 0
	}),
	"leader-ignores-terms": {receive: func(n *node, m *raftdef.Message) bool {
		if n.leads() && m.Kind == raftdef.MsgAppendReply {
			m.Term = min(m.Term, n.Core().Term())
		}
		return n.leads() && m.Term > n.Core().Term()
	}},
	"followers-halt": {receive: func(n *node, _ *raftdef.Message) bool {
		halts := n.ailing() && !n.leads()
		if halts {
			n.env.Halt(errors.New("out of buffers"))
		}
		return halts
	}},
	"counts-refusals": {receive: func(_ *node, m *raftdef.Message) bool {
		m.VoteReply.Granted = m.Kind == raftdef.MsgVoteReply
		return false
	}},
	"erases-files": {boot: func(n *node, _ *nodeenv.Options) error {
		names, err := n.env.FS().List()
		for _, name := range names {
			err = errors.Join(err, n.env.FS().Remove(name))
		}
		return err
	}},
	"timeouts-too-short": configures(func(_ *node, o *nodeenv.Options) {
		t := &o.Timeouts
		t.ElectionMin, t.ElectionMax, t.Heartbeat = t.ElectionMin/10, t.ElectionMax/10, t.Heartbeat/10
	}),
	"timeouts-too-long": configures(func(_ *node, o *nodeenv.Options) {
		o.Timeouts.ElectionMin, o.Timeouts.ElectionMax = 2*o.Timeouts.ElectionMax, 3*o.Timeouts.ElectionMax
	}),
	"commits-on-send": {send: func(_ *node, m *raftdef.Message) {
		if a := &m.Append; m.Kind == raftdef.MsgAppendEntries && len(a.Entries) > 0 {
			a.Commit = a.Entries[len(a.Entries)-1].Index
		}
	}},
	"commits-one-ahead": {send: func(_ *node, m *raftdef.Message) {
		if m.Kind == raftdef.MsgAppendEntries {
			m.Append.Commit++
		}
	}},
	"stops-announcing": {send: func(n *node, m *raftdef.Message) {
		if !n.ailing() {
			n.announced = max(n.announced, m.Append.Commit)
		}
		m.Append.Commit = min(m.Append.Commit, n.announced)
	}},
	"compares-only-terms": {receive: func(n *node, m *raftdef.Message) bool {
		if m.Kind == raftdef.MsgRequestVote && m.RequestVote.LastTerm > 0 {
			m.RequestVote.LastIndex = max(m.RequestVote.LastIndex, n.Core().Status().LastIndex)
		}
		return false
	}},
	"accepts-gaps": {send: func(n *node, m *raftdef.Message) {
		if r := &m.AppendReply; m.Kind == raftdef.MsgAppendReply && !r.Success && n.ailing() {
			*r = raftdef.AppendReply{Success: true, PrevIndex: r.PrevIndex, Match: r.PrevIndex, Round: r.Round}
		}
	}},
	"ignores-writes": {request: func(_ *node, _ nodeenv.ClientID, q *kv.Request) bool { return q.Op == kv.Put }},
	"ignores-workload": {request: func(_ *node, _ nodeenv.ClientID, q *kv.Request) bool {
		return q.Op == kv.Put && q.Key != "probe"
	}},
	"reads-nothing": {request: func(n *node, c nodeenv.ClientID, q *kv.Request) bool {
		return q.Op == kv.Get && n.answer(c, q, "")
	}},
	"drops-writes": {request: func(n *node, c nodeenv.ClientID, q *kv.Request) bool {
		return q.Op == kv.Put && n.ailing() && n.answer(c, q, "")
	}},
	"drops-some-writes": {request: func(n *node, c nodeenv.ClientID, q *kv.Request) bool {
		return q.Op == kv.Put && n.ailing() && n.env.Now() < onset*3/2 && n.answer(c, q, "")
	}},
}

// node is the built-in Raft with some changes.
type node struct {
	*replica.Replica
	id       raftdef.NodeID
	env      nodeenv.Env
	changes  []change
	timeouts raftdef.Timeouts
	booted   time.Duration
	// announced is the commit index at which a switch holds the node's messages.
	announced raftdef.Index
	// heard holds the time of each peer's latest message.
	heard map[raftdef.NodeID]time.Duration
	// askedAt is the time of its latest vote request, and roundTrip the time that a reply took.
	askedAt, roundTrip time.Duration
	// inbox holds the messages that a concealed fault delays.
	inbox []delayed
}

func (n *node) ailing() bool { return n.env.Now() >= onset }

func (n *node) leads() bool { return n.Core().Role() == raftdef.Leader }

func (n *node) answer(c nodeenv.ClientID, q *kv.Request, value string) (consumed bool) {
	n.env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK, Result: kv.Result{Value: value}})
	return true
}

func (n *node) Receive(from raftdef.NodeID, message nodeenv.Message) {
	n.heard[from] = n.env.Now()
	m := message.(*raftdef.Message)
	if m.Kind == raftdef.MsgVoteReply {
		n.roundTrip = n.env.Now() - n.askedAt
	}
	if !slices.ContainsFunc(n.changes, func(c change) bool { return c.receive != nil && c.receive(n, m) }) {
		n.Replica.Receive(from, m)
	}
}

func (n *node) Request(client nodeenv.ClientID, q *kv.Request) {
	if !slices.ContainsFunc(n.changes, func(c change) bool { return c.request != nil && c.request(n, client, q) }) {
		n.Replica.Request(client, q)
	}
}

// editingEnv applies a node's changes to the messages that it sends.
type editingEnv struct {
	nodeenv.Env
	n *node
}

func (e editingEnv) Send(to raftdef.NodeID, m nodeenv.Message) {
	if m.(*raftdef.Message).Kind == raftdef.MsgRequestVote {
		e.n.askedAt = e.Now()
	}
	for _, c := range e.n.changes {
		if c.send != nil {
			c.send(e.n, m.(*raftdef.Message))
		}
	}
	e.Env.Send(to, m)
}

func bootNode(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options, changes []change) (*node, error) {
	n := &node{id: id, env: env, changes: changes, booted: env.Now(), heard: map[raftdef.NodeID]time.Duration{}}
	for _, c := range changes {
		if c.boot == nil {
			continue
		}
		if err := c.boot(n, &o); err != nil {
			return nil, err
		}
	}
	p, err := replica.New(o)(id, editingEnv{env, n})
	if err != nil {
		return nil, err
	}
	n.Replica, n.timeouts = p.(*replica.Replica), o.Timeouts
	return n, nil
}

// openRaft returns the built-in Raft with the named [changes].
func openRaft(t *testing.T, switches []string) *subject.Subject {
	const everything = capability.NodeState | capability.RPCs | capability.Sizes | capability.KeyValue
	s := &subject.Subject{Name: "raft", Declared: &capability.Set{Have: everything}}
	selected := selectChanges(t, s, switches)
	s.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		n, err := bootNode(id, env, o, selected)
		if !s.Declared.Has(capability.NodeState) {
			return struct{ nodeenv.Process }{n}, err
		}
		return n, err
	}
	return s
}

// selectChanges looks up the switches, and adds their declarations to the subject.
func selectChanges(t *testing.T, s *subject.Subject, switches []string) (selected []change) {
	for _, name := range switches {
		c, ok := changes[name]
		if !ok {
			c, ok = concealedFaults[name]
		}
		require.True(t, ok, "unknown switch %s", name)
		if c.declare != nil {
			c.declare(s)
		}
		selected = append(selected, c)
	}
	return selected
}
