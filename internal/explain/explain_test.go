package explain_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/sim"
)

// generous is n3, which votes for everyone who asks.
type generous struct {
	*replica.Replica
	env nodeenv.Env
}

func (g generous) Receive(from raftdef.NodeID, m sim.Message) {
	g.Replica.Receive(from, m)
	if ask, ok := m.(*raftdef.Message); ok && ask.Kind == raftdef.MsgRequestVote && ask.To == 3 {
		g.env.Send(from, &raftdef.Message{
			Kind: raftdef.MsgVoteReply, From: ask.To, To: from, Term: ask.Term, Cluster: ask.Cluster, Incarnation: g.Core().Incarnation(),
			VoteReply: raftdef.VoteReply{Granted: true, Candidate: ask.Incarnation},
		})
	}
}

func generously() scenarios.Options {
	o := scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		r, _ := p.(*replica.Replica)
		return generous{r, env}, err
	}}
	return scenariotest.Only(o, "election-safety")
}

const twoLeaders = `
name: two-leaders
duration: 10s
cluster: {nodes: 3, election_timeout: 5s..6s}
network: {latency: 5ms}
clients: {count: 2, rate: 20/s}
timeline:
  - at: 3s
    timeout: [n1, n2]
expect:
  - always: safety
`

func texts(x scenarios.Explanation) []string {
	var all []string
	for _, l := range x.Lines {
		all = append(all, l.Text)
	}
	return all
}

// An explanation has the elections of both leaders, the votes they were elected with, and who asked for them; the requests and
// answers of clients in between had no part in it.
func TestAnExplanationHasWhatLedToIt(t *testing.T) {
	f, err := scenarios.Parse("two-leaders.yaml", []byte(twoLeaders))
	require.NoError(t, err)
	res := f.Run(1, generously())
	require.Equal(t, "election-safety", res.Property)
	require.Equal(t, []raftdef.Role{raftdef.Leader, raftdef.Leader}, res.Roles)
	x := f.Explain(1, generously())
	require.Equal(t, []string{
		"the scenario fires n1's election timer: n1 becomes candidate in term 1, votes for itself",
		"the scenario fires n2's election timer: n2 becomes candidate in term 1, votes for itself",
	}, texts(x)[:2])
	require.Equal(t, "n1 and n2 both lead the cluster in term 1 (paper §5.2, Election Safety)", x.Summary)
	all := strings.Join(texts(x), "\n")
	for _, has := range []string{
		"n3 receives RequestVote from n1 for term 1 (no last entry): moves to term 1, votes for n1",
		"n1 receives a vote from n3 in term 1: becomes leader of term 1",
		"n2 receives a vote from n3 in term 1: becomes leader of term 1",
	} {
		require.Contains(t, all, has)
	}
	require.NotContains(t, all, "client")
	require.Equal(t, res.Event, x.Lines[len(x.Lines)-1].Event)
	require.Equal(t, res.Events-uint64(len(x.Lines)), x.LeftOut)
	require.Equal(t, x, f.Explain(1, generously()))
}

func TestAnExplanationIsAPageAtMost(t *testing.T) {
	f, err := scenarios.Load(scenarios.Chaos)
	require.NoError(t, err)
	x := f.Explain(1, scenarios.Options{Boot: generously().Boot})
	require.NotEmpty(t, x.Lines)
	require.LessOrEqual(t, len(x.Lines), 40)
	for i, l := range x.Lines {
		require.NotEmpty(t, l.Text)
		require.Less(t, len(l.Text), 400)
		if i > 0 {
			require.Greater(t, l.Event, x.Lines[i-1].Event)
		}
	}
}

// Long values are cut: the lines are to be read.
func TestAnExplanationDoesNotShowWholeValues(t *testing.T) {
	lying := scenariotest.Breaking(scenariotest.Broken{OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
		if q.Op == kv.Get {
			b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK, Result: kv.Result{Value: strings.Repeat("x", 5000)}})
		}
		return q.Op == kv.Get
	}})
	lying.Unwatched = []string{"refinement"} // which would see it before any client
	f := scenariotest.Parse(t, "duration: 1s\nclients: {value_size: 5KiB, keys: 1}\nexpect: {history: linearizable}")
	x := f.Explain(1, lying)
	require.Contains(t, strings.Join(texts(x), "\n"), "answers client 1: xxx")
	for _, l := range x.Lines {
		require.Less(t, len(l.Text), 400)
	}
}

// Where a Raft without the fault fails in the same way, the fault is not to blame, and that is said.
func TestWhatIsNotTheFaultsDoingIsSaid(t *testing.T) {
	f := scenariotest.Parse(t, withoutLeader)
	r := f.Run(1, scenarios.Options{})
	again := f.Again(&r, scenarios.Options{})
	again.PartFrom(f.Steps(1, scenarios.Options{}, again.Needs()))
	require.Contains(t, again.Explain().Rule, "The unmutated Raft fails in the same way")
}

func TestARunThatPassesHasNoExplanation(t *testing.T) {
	f, err := scenarios.Parse("calm.yaml", []byte("name: calm\nduration: 1s\n"))
	require.NoError(t, err)
	require.Zero(t, f.Explain(1, scenarios.Options{}))
}

const cutOffLeader = `
duration: 3s
cluster: {nodes: 3, election_timeout: 150ms..160ms, heartbeat: 40ms, check_quorum: true, reads: lease}
network: {latency: 1ms}
clients: {count: 24, rate: 60/s, keys: 1, mix: {get: 85%, put: 15%}, timeout: 30ms}
timeline:
  - at: 0s
    timeouts: {election: 150ms..2s}
    on: [n1, n3]
  - at: 600ms # whichever node wins the first election, n1 leads only through the next transfer
    transfer: n2
  - at: 1s
    transfer: n1
  - during: 1300ms..1900ms
    clock: {drift: -50%}
    on: n1
  - during: 1500ms..1900ms
    partition: [[n1], rest]
  - during: 2500ms..2800ms
    crash: n3
expect:
  - always: safety
  - history: linearizable
`

// Of a stale read it is told what the clients saw that cannot be, and what made it possible: a slow clock, a partition, and an election that the
// old leader had not heard of. What came later had no part in it.
func TestAStaleReadIsExplained(t *testing.T) {
	f := scenariotest.Parse(t, cutOffLeader)
	o := scenariotest.Only(scenarios.Options{})
	for seed := uint64(1); seed <= 4; seed++ {
		r := f.Run(seed, o)
		require.Equal(t, "linearizability", r.Property)
		x := f.Explain(seed, o)
		read := r.Linearizability.Culprit().Operation
		require.Regexp(t, fmt.Sprintf(`^client %d read %s from k1 after client`, read.Client, read.Result.Value), x.Summary)
		require.Equal(t, read.Return, x.Lines[len(x.Lines)-1].At, "the explanation ends at the verdict's operation")
		all := strings.Join(texts(x), "\n")
		require.Regexp(t, `n1's clock runs 50% slow`, all)
		require.Regexp(t, `the network is partitioned into n1 \| n2 and n3`, all)
		term := fmt.Sprint(f.Run(seed, scenariotest.Only(scenarios.Options{StopAt: read.Return})).Term)
		require.Regexp(t, `n\d receives a vote from n\d in term `+term+`: becomes leader of term `+term, all)
		require.Regexp(t, `client \d+ asks n1 to read k1; n1 still believes it is the leader, `+
			`although n\d was elected in term `+term, all)
		require.NotContains(t, all, "crash")
		require.Contains(t, all, "is asked to transfer leadership to n1", "which is why n1 stood")
		for _, m := range acknowledged.FindAllStringSubmatch(all, -1) {
			require.Regexp(t, m[1]+` receives entr(y|ies \d+ to) `+m[2]+` `, all, "the entry itself, and not one that was acknowledged with it")
		}
	}
}

var acknowledged = regexp.MustCompile(`acknowledgement from (n\d+) up to index (\d+)`)

const withoutLeader = `
duration: 4s
cluster: {nodes: 5, election_timeout: 300ms..400ms, heartbeat: 50ms}
network: {latency: 1ms}
clients: {count: 2, rate: 20/s}
timeline:
  - {at: 1s, crash: leader}
  - {at: 2s, crash: leader}
  - at: 3s
    partition: [[leader], rest]
expect:
  - always: safety
  - during: 3050ms..3250ms
    commits: ">= 1"
`

// Where no node is to blame it is told who leads and how that came: also that leaders crashed before. Those that are down believe nothing.
func TestWhyNothingIsCommittedIsExplained(t *testing.T) {
	f := scenariotest.Parse(t, withoutLeader)
	x := f.Explain(1, scenarios.Options{})
	require.Equal(t, "test.yaml:13: expected commits >= 1 from 3.05s to 3.25s, but there were 0, "+
		"because no node could reach a majority", x.Summary)
	all := strings.Join(texts(x), "\n")
	require.Equal(t, 2, strings.Count(all, " crashes"), all)
	require.Regexp(t, `becomes leader of term 3`, all)
	require.Contains(t, all, "the network is partitioned into")
	require.NotContains(t, all, "still believes it is the leader")
	last := x.Lines[len(x.Lines)-1]
	require.Equal(t, "the check fails: expected commits >= 1 from 3.05s to 3.25s, but there were 0", last.Text,
		"whatever happened at that moment")
	require.True(t, last.Fails)
	require.Equal(t, 3250*time.Millisecond, last.At, "the time that the verdict names")
}

const shortLog = `
duration: 4s
cluster: {nodes: 5, election_timeout: 300ms..400ms, heartbeat: 50ms}
network: {latency: 1ms}
clients: {count: 2, rate: 20/s}
timeline:
  - {at: 0s, timeout: n2}
  - {at: 1s, crash: n1}
  - {at: 2s, restart: n1}
  - {at: 2s, partition: [[leader], rest]}
  - {at: 2010ms, timeout: n1}
expect:
  - always: safety
  - during: 2s..2100ms
    commits: ">= 1"
`

// Whoever stood for election and was refused is told, with the reason: also where it is no candidate any more.
func TestRefusedCandidaciesAreExplained(t *testing.T) {
	f := scenariotest.Parse(t, shortLog)
	require.Regexp(t, `n\d receives RequestVote from n1 .*; n\d's log is newer`,
		strings.Join(texts(f.Explain(1, scenarios.Options{})), "\n"))
}

const manyElections = `
duration: 5s
cluster: {nodes: 5, election_timeout: 300ms..400ms, heartbeat: 50ms}
network: {latency: 1ms}
timeline:
  - {at: 1s, crash: leader}
  - {at: 2s, restart: all}
  - {at: 3s, crash: leader}
expect:
  - elections: "<= 2"
`

// Of a count that is too high every occurrence is told, and not only the last.
func TestEveryOccurrenceThatWasCountedIsTold(t *testing.T) {
	x := scenariotest.Parse(t, manyElections).Explain(1, scenarios.Options{})
	require.Equal(t, "test.yaml:10: expected elections <= 2, but there were 3", x.Summary)
	require.Equal(t, 3, strings.Count(strings.Join(texts(x), "\n"), "becomes leader of term"), texts(x))
}

// So is every new term, and every commit where there are few.
func TestTermsAndCommitsThatWereCountedAreTold(t *testing.T) {
	x := scenariotest.Parse(t, strings.Replace(manyElections, `elections: "<= 2"`, `terms: "<= 2"`, 1)).Explain(1, scenarios.Options{})
	require.Regexp(t, `expected terms <= 2, but there were \d`, x.Summary)
	for _, term := range []string{"candidate in term 1", "candidate in term 2", "candidate in term 3"} {
		require.Contains(t, strings.Join(texts(x), "\n"), term)
	}
	x = scenariotest.Parse(t, strings.Replace(manyElections, `elections: "<= 2"`, `commits: ">= 100"`, 1)).Explain(1, scenarios.Options{})
	require.GreaterOrEqual(t, strings.Count(strings.Join(texts(x), "\n"), "commits index"), 3, texts(x))
}

const withoutMajority = `
duration: 6s
cluster: {nodes: 5, election_timeout: 10s..20s, heartbeat: 50ms}
network: {latency: 1ms}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 1s, crash: n5}
  - {at: 2s, partition: [[n1, n2], rest]}
  - {at: 3s, heal: all}
  - {at: 3500ms, timeout: n4}
  - {at: 4s, partition: [[n1, n2], rest]}
expect:
  - always: safety
  - {by: 5s, leader: elected}
`

// That nobody can be elected is said, and since when: the second partition is to blame, and not the first, which was mended.
func TestAMissingMajorityIsExplained(t *testing.T) {
	f := scenariotest.Parse(t, withoutMajority)
	x := f.Explain(1, scenarios.Options{})
	require.Equal(t, "test.yaml:14: expected a leader by 5s, but no majority follows n4, the leader of term 2; "+
		"no node could reach a majority",
		x.Summary)
	var since []string
	for _, l := range x.Lines {
		if strings.Contains(l.Text, "no node can reach a majority") {
			require.Equal(t, 4*time.Second, l.At)
			since = append(since, l.Text)
		}
	}
	require.Equal(t, []string{"the network is partitioned into n1 and n2 | n3, n4 and n5; " +
		"from now on no node can reach a majority (at most 2 of 5 voters)"}, since)
}

// Two runs that are the same part nowhere; with another core they part where that first does something else.
func TestWhereTwoCoresPart(t *testing.T) {
	f, err := scenarios.Parse("two-leaders.yaml", []byte(twoLeaders))
	require.NoError(t, err)
	r := f.Run(1, generously())
	same := f.Again(&r, generously())
	same.PartFrom(f.Steps(1, generously(), same.Needs()))
	require.NotContains(t, strings.Join(texts(same.Explain()), "\n"), "shipped core")

	parted := f.Again(&r, generously())
	parted.PartFrom(f.Steps(1, scenarios.Options{}, parted.Needs()))
	told := texts(parted.Explain())
	k := slices.IndexFunc(told, func(s string) bool { return strings.Contains(s, "without the bug, the run diverges") })
	require.GreaterOrEqual(t, k, 0)
	require.Contains(t, told[k], "n3 receives RequestVote", "the second vote of n3 is one too many")

	// What the other core does there is said, or else what it does not do.
	does := f.Effects(1, generously(), parted.Parted())
	require.Subset(t, does, []string{"n3 moves to term 1", "n3 votes for n1", "n1 receives a vote from n3 in term 1"})
	parted.Instead(append(slices.Clone(does), "n3 is silent"))
	require.Regexp(t, `votes for n1; without the bug, n3 is silent$`, texts(parted.Explain())[k])
	parted.Instead(slices.DeleteFunc(slices.Clone(does), func(s string) bool { return s == "n3 votes for n1" }))
	require.Regexp(t, `votes for n1; without the bug, this event does not lead to: n3 votes for n1$`,
		texts(parted.Explain())[k])
}

// A new leader has nothing to commit as long as the clients wait for the old one.
func TestClientsThatWaitForTheOldLeaderAreNamed(t *testing.T) {
	f := scenariotest.Parse(t, `
duration: 8s
cluster: {nodes: 3}
clients: {count: 3, rate: 50/s}
timeline:
  - at: 6s
    partition: [[leader], rest]
  - {at: 6.1s, timeout: follower}
expect:
  - always: safety
  - during: 6s..6.3s
    commits: ">= 10"
`)
	x := f.Explain(2, scenarios.Options{})
	require.Regexp(t, `expected commits >= 10 from 6s to 6.3s, but there (was 1|were \d), `+
		`because the clients were still waiting for n\d after n\d became leader$`, x.Summary)
	require.Len(t, slices.DeleteFunc(texts(x), func(s string) bool { return !strings.Contains(s, " asks n") }), 3, "what they wait for")
}

func TestWrongReadDoesNotReplaceAnotherFailure(t *testing.T) {
	f := scenariotest.Parse(t, cutOffLeader)
	o := scenariotest.Only(scenarios.Options{})
	r := f.Run(1, o)
	r.Finding, r.Property, r.Code, r.Detail, r.Event = nil, "state-machine-safety", "", "an earlier failure", 100
	require.Contains(t, f.Again(&r, o).Explain().Summary, "State Machine Safety")
}
