package verdict_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// tapped is the built-in Raft as a server without a client: only its decoded messages can be seen.
type tapped struct {
	closed
	tap    *wire.Tap
	ignore func(*raftdef.Message) bool
}

// decoded is a message together with its form on the wire.
type decoded struct {
	nodeenv.Message
	wire *wire.Message
}

// withoutEntries is a result of announce that also hides the entries of an append.
const withoutEntries = -2

type tappedEnv struct {
	nodeenv.Env
	tap *wire.Tap
	// announce, if not nil, returns the commit index that the wire shows. -1 turns an append into a bare heartbeat.
	announce func(now time.Duration, commit int64) int64
}

func (p tapped) WireTap() *wire.Tap { return p.tap }

func (p tapped) Receive(from raftdef.NodeID, m nodeenv.Message) {
	if d := m.(decoded); !p.ignore(d.Message.(*raftdef.Message)) {
		p.tap.Delivered(d.wire)
		p.r.Receive(from, d.Message)
	}
}

func (e tappedEnv) Send(to raftdef.NodeID, message nodeenv.Message) {
	m := message.(*raftdef.Message)
	w := &wire.Message{From: m.From, To: to, Term: int64(m.Term)}
	switch a := &m.Append; m.Kind {
	case raftdef.MsgRequestVote:
		w.Kind, w.Index, w.LogTerm = wire.Vote, int64(m.RequestVote.LastIndex), int64(m.RequestVote.LastTerm)
	case raftdef.MsgVoteReply:
		w.Kind, w.OK = wire.VoteReply, m.VoteReply.Granted
	case raftdef.MsgAppendEntries:
		w.Kind, w.Index, w.LogTerm, w.Commit = wire.Append, int64(a.PrevIndex), int64(a.PrevTerm), int64(a.Commit)
		for _, entry := range a.Entries {
			w.Entries = append(w.Entries, wire.Entry{Has: wire.HasTerm, Term: int64(entry.Term)})
		}
	case raftdef.MsgAppendReply:
		w.Kind, w.OK, w.Index = wire.AppendReply, m.AppendReply.Success, int64(m.AppendReply.Match)
		if !w.OK {
			w.Index = int64(m.AppendReply.PrevIndex)
		}
	}
	if e.announce != nil {
		w.Commit = e.announce(e.Now(), w.Commit)
	}
	w.Has = e.tap.Dialect().Fields[w.Kind]
	if w.Commit < 0 && w.Kind == wire.Append && w.Entries == nil {
		w = &wire.Message{Kind: wire.Heartbeat, From: w.From, To: to, Term: w.Term, Has: wire.HasTerm}
	}
	if w.Commit == withoutEntries {
		w.Entries = nil
	}
	w.Commit = max(w.Commit, 0)
	e.tap.Sent(w)
	e.Env.Send(to, decoded{message, w})
}

// onTheWire returns the options for one run of tapped nodes, which ignore some messages.
func onTheWire(ignore func(*raftdef.Message) bool) scenarios.Options {
	return announcing(ignore, nil)
}

func announcing(ignore func(*raftdef.Message) bool, announce func(time.Duration, int64) int64) scenarios.Options {
	const position = wire.HasTerm | wire.HasIndex | wire.HasLogTerm
	tap := wire.NewTap(&wire.Dialect{EntryFields: wire.HasTerm, Fields: [wire.Kinds]wire.Fields{
		wire.Vote: position, wire.VoteReply: wire.HasTerm | wire.HasOK,
		wire.Append: position | wire.HasCommit | wire.HasEntries, wire.AppendReply: wire.HasTerm | wire.HasOK | wire.HasIndex,
	}})
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, tappedEnv{env, tap, announce})
		r, _ := p.(*replica.Replica)
		return tapped{closed{r}, tap, ignore}, err
	}
	declared := &capability.Set{Have: capability.Wire}
	return scenarios.Options{Subject: &subject.Subject{Name: "tapped", Boot: boot, Declared: declared}}
}

func TestProgressOnTheWire(t *testing.T) {
	const churn = `
duration: 3s
cluster: {nodes: 5}
network: {loss: 5%}
timeline: [{during: 500ms..1s, crash: leader}, {during: 1500ms..2500ms, partition: [[leader], rest]}]
`
	toN2 := func(m *raftdef.Message) bool { return m.To == 2 && m.Kind == raftdef.MsgAppendEntries }
	for _, expect := range []string{"", "expect: {liveness: core}"} {
		for seed := range uint64(20) {
			r := scenariotest.Parse(t, churn+expect).Run(seed, onTheWire(func(*raftdef.Message) bool { return false }))
			require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", seed, r.Line())
			require.NotContains(t, r.Exemptions, "logs-hidden")
		}
		for code, ignore := range map[string]func(*raftdef.Message) bool{
			"no-winner": func(m *raftdef.Message) bool { return m.Kind == raftdef.MsgVoteReply },
			"follower-behind": func(m *raftdef.Message) bool {
				if toN2(m) && m.Term > 1 {
					m.Append = raftdef.AppendEntries{PrevIndex: 1, PrevTerm: 1}
				}
				return false
			},
			"not-committed": func(m *raftdef.Message) bool { return m.Kind == raftdef.MsgAppendReply },
			"follower-rejects": func(m *raftdef.Message) bool {
				if toN2(m) && m.Term > 1 {
					m.Append.PrevIndex, m.Append.PrevTerm, m.Append.Entries = 1000, m.Term, nil
				}
				return false
			},
		} {
			const text = "duration: 2s\ncluster: {nodes: 2}\ntimeline: [" +
				"{at: 0s, timeout: n1}, {during: 1s..1010ms, crash: n1}, {at: 1020ms, timeout: n1}]\n"
			t.Run(code, func(t *testing.T) { requireStall(t, scenariotest.Play(t, text+expect, onTheWire(ignore)), code) })
		}
	}
}

// A transport may pair some replies and not others, which then do not show how far a follower has come.
func TestNodesThatNeverConnectHaveNoLeader(t *testing.T) {
	silent := func() scenarios.Options {
		o := onTheWire(func(*raftdef.Message) bool { return false })
		boot := o.Subject.Boot
		o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
			options.Timeouts.ElectionMin, options.Timeouts.ElectionMax = time.Hour, 2*time.Hour
			return boot(id, env, options)
		}
		return o
	}
	for text, incomplete := range map[string]bool{
		"":                                true,
		`expect: {first_leader: ">= 3s"}`: false,
		"cluster: {nodes: 1}":             false, // it could lead without any message
	} {
		r := scenariotest.Play(t, "duration: 3s\n"+text, silent())
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		notes := strings.Join(r.NotExercised, "\n")
		require.Equal(t, incomplete, strings.Contains(notes, "a working cluster: no leader was elected"), notes)
	}
}

func TestRejectedHeartbeatsAloneAreNoStall(t *testing.T) {
	play := func(rejects func(*raftdef.AppendEntries) bool) scenarios.Result {
		options := onTheWire(func(m *raftdef.Message) bool {
			if m.To == 2 && m.Kind == raftdef.MsgAppendEntries && rejects(&m.Append) {
				m.Append.PrevIndex, m.Append.Entries = 1000, nil
			}
			return false
		})
		options.Subject.Declared.Have |= capability.KeyValue
		return scenariotest.Play(t, "duration: 2s\ntimeline: [{at: 0s, timeout: n1}]", options)
	}
	r := play(func(a *raftdef.AppendEntries) bool { return len(a.Entries) == 0 && a.PrevIndex > 0 })
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	requireStall(t, play(func(a *raftdef.AppendEntries) bool { return a.PrevIndex > 0 }), "follower-rejects")
}

func TestUnpairedRepliesShowNoFollowerBehind(t *testing.T) {
	o := onTheWire(func(*raftdef.Message) bool { return false })
	boot := o.Subject.Boot
	o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
		p, err := boot(id, env, options)
		d := p.(tapped).tap.Dialect()
		d.Paired, d.Fields[wire.AppendReply] = true, wire.HasTerm|wire.HasOK
		return p, err
	}
	r := scenariotest.Play(t, "duration: 2s\ntimeline: [{during: 1s..1500ms, crash: leader}]", o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "logs-hidden")
}

func TestSlowCommitsAreABacklog(t *testing.T) {
	// Each election adds an entry. The wire shows one commit per second, up to a limit.
	const text = `
duration: 4s
timeline: [{repeat: 30, every: 100ms, timeline: [{at: 500ms, timeout: follower}]}]
`
	run := func(limit int64) scenarios.Result {
		return scenariotest.Play(t, text, announcing(func(*raftdef.Message) bool { return false },
			func(now time.Duration, commit int64) int64 { return min(commit, int64(now/time.Second), limit) }))
	}
	r := run(1000)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "backlog")
	requireStall(t, run(22), "not-committed")
}

func TestSearchForAMatchingEntryIsABacklog(t *testing.T) {
	// n3 misses an entry for each election, and the last leader begins its search at the end of its log. It gets no
	// hints, and ignores the rejections below an index.
	const text = `
duration: 422s
cluster: {pre_vote: true, election_timeout: 200ms..400ms, heartbeat: 50ms, snapshot_every: 1000, max_append_bytes: 1B}
network: {latency: 30ms}
timeline:
  - {during: 0s..422s, crash: n3}
  - {repeat: 420, every: 1s, timeline: [{during: 1s..1010ms, crash: [n1, n2]}]}
`
	run := func(lowest raftdef.Index) scenarios.Result {
		return scenariotest.Play(t, text, onTheWire(func(m *raftdef.Message) bool {
			reply := &m.AppendReply
			if m.Kind != raftdef.MsgAppendReply || reply.Success {
				return false
			}
			reply.HintTerm, reply.HintIndex = m.Term, reply.PrevIndex-1
			return reply.PrevIndex < lowest
		}))
	}
	r := run(0)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "backlog")
	requireStall(t, run(300), "follower-rejects")
}

func TestHeartbeatsWithoutACommitIndex(t *testing.T) {
	// Each new leader adds an entry, so the log ends two entries beyond a commit index of 0.
	const text = "duration: 2s\ncluster: {nodes: 2}\ntimeline: [" +
		"{at: 0s, timeout: n1}, {during: 1s..1010ms, crash: n1}, {at: 1020ms, timeout: n1}]\n"
	run := func(commit int64) scenarios.Result {
		announce := func(time.Duration, int64) int64 { return commit }
		return scenariotest.Play(t, text, announcing(func(*raftdef.Message) bool { return false }, announce))
	}
	requireStall(t, run(0), "not-committed")
	r := run(-1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "commit-hidden")
}

// selfWriting is a node that proposes an entry of its own every 100 ms.
type selfWriting struct {
	tapped
	env  nodeenv.Env
	next time.Duration
}

func (p *selfWriting) Receive(from raftdef.NodeID, m nodeenv.Message) {
	p.tapped.Receive(from, m)
	if now := p.env.Now(); now >= p.next {
		p.next = now + 100*time.Millisecond
		p.r.Request(1, &kv.Request{Session: 1, Seq: uint64(now), Op: kv.Get, Key: "k"})
	}
}

type withoutClients struct{ nodeenv.Env }

func (withoutClients) Answer(nodeenv.ClientID, *nodeenv.Response) {}

func TestLogThatGrowsByItselfIsNoBacklog(t *testing.T) {
	o := onTheWire(func(m *raftdef.Message) bool {
		if m.To == 3 && m.Kind == raftdef.MsgAppendEntries {
			m.Append = raftdef.AppendEntries{}
		}
		return false
	})
	boot := o.Subject.Boot
	o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
		p, err := boot(id, withoutClients{env}, options)
		return &selfWriting{tapped: p.(tapped), env: env}, err
	}
	r := scenariotest.Play(t, "duration: 2s\ncluster: {nodes: 3, snapshot_every: 100000}\n"+
		"timeline: [{at: 0s, timeout: n1}]\nexpect: {replicas: identical}", o)
	requireStall(t, r, "follower-behind")
	require.Greater(t, r.Commits, uint64(20))
	require.NotContains(t, r.Exemptions, "backlog")
}
