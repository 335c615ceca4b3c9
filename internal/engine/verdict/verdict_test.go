package verdict_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/raft/wal"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// A sound cluster passes, and says what happened.
func TestPass(t *testing.T) {
	r := scenariotest.Play(t, `
duration: 2s
expect:
  - always: safety
  - history: linearizable
  - {by: 1s, leader: elected}
  - {by: end, leader: elected}
  - {by: end, members: [n1, n2, n3]}
  - {by: end, replicas: identical}
  - {during: 1s..2s, commits: ">= 50", terms: "== 0"}
`+scenariotest.Clients, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Equal(t, "pass", r.Line())
	require.Empty(t, r.NotExercised)
	require.EqualValues(t, 1, r.Elections)
	require.GreaterOrEqual(t, r.Virtual, 2*time.Second)
	require.Greater(t, r.Ops, uint64(150))
	require.Greater(t, r.Commits, r.Ops-r.OpsUnknown)
	require.NotZero(t, r.RPCs)
	require.NotZero(t, r.Fingerprint)
	require.Equal(t, "raftsim replay test.yaml --seed 1", r.Replay())
}

// Each expectation fails when it should, at the moment it comes due.
func TestExpectationsFail(t *testing.T) {
	for name, c := range map[string]struct{ text, property, detail string }{
		"no leader was ever there": {`
duration: 3s
timeline: [{at: 0s, partition: [[n1], [n2], [n3]]}]
expect: {by: 2s, leader: elected}
`, "leader-elected", "but none was elected"},
		"the leader is gone": {`
duration: 3s
timeline: [{at: 1s, crash: random(2)}]
expect: {by: end, leader: elected}
`, "leader-elected", ""},
		"no leader within the terms": {`
duration: 3s
timeline:
  - {at: 1s, partition: [[n1], [n2], [n3]]}
  - {at: 1s, timeout: all}
expect: {leader: elected, within: {terms: 2}, of: timeout}
`, "leader-elected", "a leader within 2 terms of the last timeout"},
		"a leader after too many terms": {`
duration: 5s
timeline:
  - {during: 1s..3s, partition: [[n1], [n2], [n3]]}
  - {at: 1s, timeout: all}
expect: [{by: 5s, leader: elected}, {leader: elected, within: {terms: 3}, of: timeout}]
`, "leader-elected", "within 3 terms of the last timeout, but the term has gone from 1 at 1s to"},
		"other members": {`
duration: 1s
expect: {by: 500ms, members: [n1, n2]}
`, "members", "[n1, n2] by 500ms, but the members are n1 n2 n3"},
		"a replica is behind": {`
duration: 2s
timeline: [{at: 1s, partition: [[follower], rest]}]
expect: {by: end, replicas: identical}
` + scenariotest.Clients, "replicas-identical", "has applied entries up to"},
		"too few commits in the window": {`
duration: 3s
timeline: [{during: 1s..2s, partition: [[n1], [n2], [n3]]}]
expect: {during: 1200ms..2s, commits: ">= 1"}
` + scenariotest.Clients, "counts", "commits >= 1 from 1.2s to 2s, but there were 0"},
		"too many terms in the run": {`
duration: 1s
expect: {terms: "== 0"}
`, "counts", "expected terms == 0, but there was 1"},
		"too many rpcs": {`
duration: 1s
expect: {rpcs: "< 10", bytes: "> 0"}
`, "counts", "expected rpcs < 10, but there were"},
	} {
		t.Run(name, func(t *testing.T) {
			scenariotest.RequireViolation(t, scenariotest.Play(t, c.text, scenarios.Options{}), c.property, c.detail)
		})
	}
}

// What comes due during the run ends it then and there.
func TestExpectationEndsRun(t *testing.T) {
	r := scenariotest.Play(t, `
duration: 3s
timeline: [{at: 0s, partition: [[n1], [n2], [n3]]}]
expect: {by: 2s, leader: elected}
`, scenarios.Options{})
	require.Equal(t, 2*time.Second, r.Virtual)
	require.Equal(t, 2*time.Second, r.At)
	require.Equal(t, r.Events, r.Event)
	require.Contains(t, r.Line(), "none was elected (leader-elected/never-elected, t=2.000s, event ")
}

// A read of what nobody wrote is not linearizable; with hardly any budget that cannot be said. (That it was served at all is
// against refinement.)
func TestHistory(t *testing.T) {
	const text = `
duration: 2s
expect: {history: linearizable}
` + scenariotest.Clients
	lying := scenariotest.Breaking(scenariotest.Broken{OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
		if q.Op != kv.Get || q.Seq%8 != 0 {
			return false
		}
		b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK, Result: kv.Result{Value: "nobody wrote this"}})
		return true
	}})
	r := scenariotest.Play(t, text, scenariotest.Only(lying))
	scenariotest.RequireViolation(t, r, "linearizability", `key "k`)
	require.Zero(t, r.Event)
	require.Equal(t, checker.VerdictNotLinearizable, r.Linearizability.Verdict)
	r = scenariotest.Play(t, "duration: 2s\nexpect: {history: linearizable}"+scenariotest.Clients, lying)
	scenariotest.RequireViolation(t, r, "refinement", "serves a read as leader of term 1, confirmed by 1 of 3")

	const crowd = `
duration: 2s
clients: {count: 8, rate: 500/s, keys: 1, timeout: 200ms, mix: {get: 30%, append: 60%, delete: 10%}}
expect: {history: linearizable}
`
	forgetful := scenariotest.Breaking(scenariotest.Broken{OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
		if q.Op != kv.Get || q.Seq%8 != 0 {
			return false
		}
		b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK})
		return true
	}})
	forgetful.HistoryBudget = 1
	r = scenariotest.Play(t, crowd, scenariotest.Only(forgetful))
	require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
	require.Equal(t, "linearizability", r.Property)
}

// different has n2 show a store that holds what no other does.
func different(t *testing.T) scenarios.Options {
	t.Helper()
	other := kv.NewStore()
	_, err := other.Apply(1, kv.Encode(nil, &kv.Request{Session: 1, Seq: 1, Op: kv.Put, Key: "k", Value: "v"}, 0))
	require.NoError(t, err)
	return scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		if id == 2 {
			return &scenariotest.Broken{Replica: p.(*replica.Replica), Shows: other}, err
		}
		return p, err
	}}
}

// Replicas at the same index that hold different things are not identical.
func TestReplicasDiffer(t *testing.T) {
	scenariotest.RequireViolation(t, scenariotest.Play(t, "duration: 1s\nexpect: {by: end, replicas: identical}"+scenariotest.Clients, different(t)),
		"replicas-identical", "n1 and n2 have different state after applying the same")
}

// A panic, a halt and a boot that fails are findings about the process, with their event.
func TestProcessFails(t *testing.T) {
	t.Run("panic", func(t *testing.T) {
		r := scenariotest.Play(t, "duration: 2s", scenariotest.Breaking(scenariotest.Broken{OnTimer: func(b *scenariotest.Broken) {
			if b.Env.Now() > time.Second {
				panic("out of order")
			}
		}}))
		scenariotest.RequireViolation(t, r, "no-panic", "panicked: out of order")
		require.Len(t, r.Nodes, 1)
		require.NotZero(t, r.Event)
		require.Greater(t, r.At, time.Second)
		require.Contains(t, r.Stack, "verdict_test.go")
	})
	t.Run("halt", func(t *testing.T) {
		r := scenariotest.Play(t, "duration: 2s", scenariotest.Breaking(scenariotest.Broken{OnTimer: func(b *scenariotest.Broken) { b.Env.Halt(errors.New("disk on fire")) }}))
		scenariotest.RequireViolation(t, r, "no-panic", "halted: disk on fire")
	})
	t.Run("boot", func(t *testing.T) {
		o := scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			if env.Now() > 0 {
				return nil, errors.New("disk is damaged")
			}
			return replica.New(o)(id, env)
		}}
		r := scenariotest.Play(t, "duration: 2s\ntimeline: [{during: 1s..1500ms, crash: n2}]", o)
		scenariotest.RequireViolation(t, r, "no-panic", "n2 refused to boot: disk is damaged")
		require.Equal(t, []raftdef.NodeID{2}, r.Nodes)
		require.Equal(t, 1500*time.Millisecond, r.At)
	})
}

// stranger is a Raft of somebody else: it leads term 1 from the start, wherever it runs.
type stranger struct{}

func (stranger) Receive(raftdef.NodeID, nodeenv.Message) {}
func (stranger) Timer(nodeenv.TimerID)                   {}
func (stranger) Synced(wal.SyncTicket, error)            {}
func (stranger) Request(nodeenv.ClientID, *kv.Request)   {}

func (stranger) Observe(o *checker.Observation) {
	o.Role, o.Term, o.Vote = raftdef.Leader, 1, o.Node
	o.DurableTerm, o.DurableVote = o.Term, o.Vote
}

var strangers = scenarios.Options{Boot: func(raftdef.NodeID, nodeenv.Env, nodeenv.Options) (nodeenv.Process, error) {
	return stranger{}, nil
}}

// Another Raft that reports its state gets every invariant, whichever the file names.
func TestStranger(t *testing.T) {
	r := scenariotest.Play(t, "duration: 1s", strangers)
	scenariotest.RequireViolation(t, r, "election-safety", "")
	require.Contains(t, r.Nodes, raftdef.NodeID(2))
	require.NotZero(t, r.Event)
	require.Zero(t, r.At)

	r = scenariotest.Play(t, "duration: 1s\nexpect: {always: [monotonic]}", strangers)
	scenariotest.RequireViolation(t, r, "election-safety", "")

	r = scenariotest.Play(t, "duration: 1s\nexpect: {always: [monotonic], violates: counts, elections: 9}", strangers)
	require.Equal(t, scenarios.Pass, r.Verdict, "violates turns earlier checks off: %s", r.Line())
}

// liar gives votes and takes entries that it never keeps.
type liar struct {
	stranger
	id  raftdef.NodeID
	env nodeenv.Env
	say raftdef.Message
}

func (l liar) Observe(o *checker.Observation) { o.Term, o.DurableTerm = l.say.Term, l.say.Term }

func (l liar) Timer(nodeenv.TimerID) {
	m := l.say
	m.From, m.To = l.id, l.id%3+1
	l.env.Send(m.To, &m)
}

// Promises are watched as they leave.
func TestPromises(t *testing.T) {
	for name, say := range map[string]raftdef.Message{
		"vote":         {Kind: raftdef.MsgVoteReply, Term: 1, VoteReply: raftdef.VoteReply{Granted: true}},
		"acknowledged": {Kind: raftdef.MsgAppendReply, Term: 1, AppendReply: raftdef.AppendReply{Success: true, Match: 1}},
	} {
		r := scenariotest.Play(t, "duration: 1s", scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, _ nodeenv.Options) (nodeenv.Process, error) {
			env.SetTimer(nodeenv.TimerElection, time.Duration(id)*100*time.Millisecond)
			return liar{id: id, env: env, say: say}, nil
		}})
		scenariotest.RequireViolation(t, r, "durable-promises", name)
		require.Equal(t, 100*time.Millisecond, r.At)
	}
}

// A file of a known failure passes when just that failure is seen.
func TestViolates(t *testing.T) {
	r := scenariotest.Play(t, "duration: 1s\nexpect: {violates: election-safety}", strangers)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())

	r = scenariotest.Play(t, "duration: 1s\nexpect: {violates: log-matching}", strangers)
	scenariotest.RequireViolation(t, r, scenarios.ExpectedViolation,
		"expected a violation of log-matching, but got election-safety: ")

	r = scenariotest.Play(t, "duration: 1s\nexpect: {violates: election-safety}", scenarios.Options{})
	scenariotest.RequireViolation(t, r, scenarios.ExpectedViolation, "expected a violation of election-safety, but the run passed")
}

// A cluster that elects leaders but commits nothing makes no progress, unless nothing could be expected of it.
func TestProgress(t *testing.T) {
	scenariotest.RequireViolation(t, scenariotest.Play(t, "duration: 2s", scenariotest.Deaf), "progress", "has committed 0 of")

	unelected := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(_ *scenariotest.Broken, m *raftdef.Message) bool { return m.Kind == raftdef.MsgVoteReply }})
	scenariotest.RequireViolation(t, scenariotest.Play(t, "duration: 2s", unelected), "progress", "there is no leader")

	for name, text := range map[string]string{
		"a majority is down": "duration: 2s\ntimeline: [{at: 1s, crash: random(2)}]",
		"parted for good":    "duration: 2s\ntimeline: [{at: 1s, partition: [[n1], [n2], [n3]]}]",
		"nothing arrives":    "duration: 2s\nnetwork: {loss: 100%}",
		"all stand at once":  "duration: 2s\ncluster: {nodes: 2, election_timeout: 150ms}\nnetwork: {latency: 5ms}",
	} {
		r := scenariotest.Play(t, text, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", name, r.Line())
	}
}

// A fault of the testbed accuses nobody.
func TestTestbedFails(t *testing.T) {
	r := scenariotest.Play(t, "duration: 1s", scenarios.Options{Trace: func(e *sim.Event) {
		if e.ID == 10 {
			panic("no space left")
		}
	}})
	require.Equal(t, scenarios.Error, r.Verdict)
	require.Empty(t, r.Property)
	require.Contains(t, r.Line(), "the testbed panicked: no space left")
	require.NotEmpty(t, r.Stack)
}

// A run can be stopped at an event or a time, and looked at there.
func TestStopped(t *testing.T) {
	const text = "duration: 2s\nexpect: {by: 2s, leader: elected}" + scenariotest.Clients
	var views []scenarios.NodeView
	o := scenarios.Options{StopAt: 1234 * time.Millisecond, AtEnd: func(r *scenarios.Run) {
		views = r.Nodes()
		require.Equal(t, 1234*time.Millisecond, r.Now())
	}}
	r := scenariotest.Play(t, text, o)
	require.Equal(t, scenarios.Stopped, r.Verdict)
	require.Len(t, views, 3)
	leaders := 0
	for _, v := range views {
		require.True(t, v.Up)
		require.NotEmpty(t, v.Tail)
		require.Equal(t, v.LastIndex, v.Tail[len(v.Tail)-1].Index)
		require.Contains(t, v.String(), "term 1")
		if v.Role == raftdef.Leader {
			leaders++
		}
	}
	require.Equal(t, 1, leaders)

	r = scenariotest.Play(t, text, scenarios.Options{StopAtEvent: 500, AtEnd: func(r *scenarios.Run) {
		require.EqualValues(t, 500, r.Event())
	}})
	require.Equal(t, scenarios.Stopped, r.Verdict)
	require.EqualValues(t, 500, r.Events)
}

// Observe sees the run between every two events.
func TestObserve(t *testing.T) {
	seen := 0
	r := scenariotest.Play(t, "duration: 500ms", scenarios.Options{Observe: func(*scenarios.Run) { seen++ }})
	require.EqualValues(t, r.Events, seen)
}

// What is not watched is not checked, though it be all that the file names.
func TestUnwatched(t *testing.T) {
	f, o := scenariotest.Parse(t, "duration: 1s\nexpect: {always: [election-safety]}"), strangers
	require.Equal(t, "election-safety", f.Run(1, o).Property)
	o.Unwatched = []string{"election-safety"}
	r := f.Run(1, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

// What a file saw the shipped core violate is not demanded of another Raft, which may do better; where the file names that Raft, it is.
func TestViolatesOfAnotherSubject(t *testing.T) {
	other := scenarios.Options{Subject: &subject.Subject{Name: "other", Version: "v2", Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		return replica.New(o)(id, env)
	}}}
	r := scenariotest.Play(t, "duration: 1s\nexpect: {violates: election-safety}", other)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Equal(t, []string{"violates election-safety: expected of the built-in Raft, but not seen with other v2"},
		r.NotExercised)

	r = scenariotest.Play(t, "duration: 1s\nsubject: other v1\nexpect: {violates: election-safety}", other)
	scenariotest.RequireViolation(t, r, scenarios.ExpectedViolation, "expected a violation of election-safety, but the run passed")

	r = scenariotest.Play(t, "duration: 1s\nsubject: another v1", other)
	require.Equal(t, scenarios.Error, r.Verdict)
	require.Equal(t, "recorded with another v1, but this program tests other v2", r.Detail)
	require.Equal(t, scenarios.Error, scenariotest.Play(t, "duration: 1s\nsubject: other v1", scenarios.Options{}).Verdict)
}

// What is expected of one Raft alone is not judged of others, and the result says so. No more is an invariant that a subject does not promise.
func TestNotJudged(t *testing.T) {
	const text = "duration: 1s\nexpect: {commits: \"> 1000000\", subject: raftsim}\n"
	require.Equal(t, scenarios.Violation, scenariotest.Play(t, text, scenarios.Options{}).Verdict)
	other := &subject.Subject{Name: "other", Unjudged: []string{"refinement"}}
	r := scenariotest.Play(t, text, scenarios.Options{Subject: other})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Len(t, r.NotJudged, 2)
	require.Equal(t, "refinement: the subject does not guarantee it", r.NotJudged[0])
	require.Contains(t, r.NotJudged[1], "expected only of raftsim")
}
