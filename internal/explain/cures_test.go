package explain_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// laggingFollower is led by n1. The clients stop before n3 returns.
const laggingFollower = `
duration: 2s
cluster: {nodes: 3, pre_vote: true}
clients: {count: 1, rate: 20/s, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 1s..2s, partition: [[n3], rest]}
`

// deafWhile makes n3 ignore appends from 1s on, for as long as a condition holds.
func deafWhile(holds func(*scenariotest.Broken, *raftdef.Message) bool) scenarios.Options {
	return scenariotest.Breaking(scenariotest.Broken{OnReceive: func(n *scenariotest.Broken, m *raftdef.Message) bool {
		return n.ID == 3 && m.Kind == raftdef.MsgAppendEntries && holds(n, m) && n.Env.Now() > time.Second
	}})
}

func TestCuresLocateAStall(t *testing.T) {
	type node = scenariotest.Broken
	old, commits := map[*node]bool{}, map[*node]raftdef.Index{}
	for name, c := range map[string]struct {
		deaf func(*node, *raftdef.Message) bool
		want string
	}{
		"idle cluster": {func(n *node, m *raftdef.Message) bool {
			if n.Env.Now() < 2500*time.Millisecond {
				commits[n] = m.Append.Commit
			}
			return m.Append.Commit <= commits[n]
		}, `one write to n1: n3 catches up`},
		"term": {func(_ *node, m *raftdef.Message) bool { return m.Term == 1 },
			`write to n1: n3 does not.*n2 wins: n3 catches up.*restart of n3: n3 does not`},
		"process": {func(n *node, _ *raftdef.Message) bool {
			old[n] = old[n] || n.Env.Now() < time.Second
			return old[n]
		}, `wins: n3 does not.*restart of n3: n3 catches up`},
		"always": {func(*node, *raftdef.Message) bool { return true },
			`restart of n1, n2 and n3: n3 does not`},
	} {
		for seed := uint64(1); seed <= 3; seed++ {
			x := scenariotest.Parse(t, laggingFollower).Explain(seed, deafWhile(c.deaf))
			require.Regexp(t, `(?s)n1 gets no reply .* reached n3.*no change: n3 does not.*`+c.want, x.Text(), name)
			require.NotContains(t, x.Text(), "because", name)

			onset, failed := narrative.OnsetOf(&x.Diagnosis), x.Lines[len(x.Lines)-1].At
			require.Equal(t, raftdef.NodeID(3), onset.Node)
			require.InDelta(t, time.Second, onset.At, float64(400*time.Millisecond))
			require.Less(t, onset.SettledAt, 4*time.Second)
			require.Less(t, onset.End, failed/2, "the recording stops early")
		}
	}
}

func TestNoCureIsTriedIfTheControlRecovers(t *testing.T) {
	f := scenariotest.Parse(t, `
duration: 4s
timeline: [{at: 0s, timeouts: {election: 2s..3s}}]
expect: {by: 1900ms, leader: elected}
`)
	text := new(f.Explain(1, scenarios.Options{})).Text()
	require.Contains(t, text, "no change: a leader is established")
	require.NotRegexp(t, "a restart", text)
}

func TestElectionRuleNeedsAnOverdueTimer(t *testing.T) {
	const restart = "duration: 3s\ntimeline: [{during: 1s..2s, crash: all}]\n"
	x := scenariotest.Parse(t, restart+"expect: {by: 2100ms, leader: elected}").Explain(1, scenarios.Options{})
	require.NotContains(t, x.Text(), "start an election")

	x = scenariotest.Parse(t, "duration: 1s\nexpect: {by: 100ms, leader: elected}").Explain(1, scenarios.Options{})
	require.NotContains(t, x.Summary, "because")
	require.Empty(t, x.Rule)
}

func TestBandwidthIsBlamedOnlyIfItMatters(t *testing.T) {
	large := strings.Replace(laggingFollower, "rate: 20/s", "rate: 20/s, value_size: 4KiB", 1)
	f := scenariotest.Parse(t, large+"  - {at: 1500ms, network: {bandwidth: 1B/s, from: [n1, n2], to: n3}}\n"+
		"expect: {replicas: identical}")
	x := f.Explain(1, scenarios.Options{})
	require.Contains(t, x.Text(), "unlimited bandwidth: n3 catches up")
	require.Contains(t, x.Summary, "expected identical replicas")
	require.Empty(t, x.Rule)
	require.True(t, narrative.BlamesScenario(&x.Diagnosis))

	x = f.Explain(1, deafWhile(func(*scenariotest.Broken, *raftdef.Message) bool { return true }))
	require.Contains(t, x.Text(), "unlimited bandwidth: n3 does not catch up")
	require.False(t, narrative.BlamesScenario(&x.Diagnosis))
}

// A long storm does not fit into a recording, which must then keep its start.
func TestStormIsExplainedFromItsStart(t *testing.T) {
	tier.Require(t, tier.CI)
	o := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(n *scenariotest.Broken, m *raftdef.Message) bool {
		echoes := m.Kind == raftdef.MsgAppendReply && !m.AppendReply.Success && n.Core().Status().Term == 1
		if echoes {
			echo := raftdef.Message{Kind: m.Kind, From: m.To, To: m.From, Term: 1, Cluster: m.Cluster}
			n.Env.Send(m.From, &echo)
		}
		return echoes
	}})
	o.Unwatched = checker.Properties()
	x := scenariotest.Parse(t, laggingFollower+"network: {latency: 200us}").Explain(1, o)
	require.Regexp(t, `(?s)message storm.*n3's last progress is at.*too many messages.*wins: n3 catches up`, x.Text())
}

// stubborn is a core that ignores the acknowledgements of its first term beyond an index.
type stubborn struct{ *small.Raft }

func (s stubborn) Step(m *small.Message) error {
	if m.Kind == raftdef.MsgAppendReply && m.Term == 1 && m.Index > 5 {
		return nil
	}
	return s.Raft.Step(m)
}

func TestCuresApplyToACoreThatCommitsNothing(t *testing.T) {
	core := subject.Stepped[*small.Message]{
		Name: "stubborn", Blocking: true, Lacks: []string{subject.PreVote, subject.CheckQuorum, subject.FlowControl},
		New: func(h *subject.Host) (subject.Core[*small.Message], error) {
			c, err := small.New(h)
			inner, _ := c.(*small.Raft)
			return stubborn{inner}, err
		},
	}
	f := scenariotest.Parse(t, "duration: 2s\nclients: {count: 1, rate: 20/s}\ntimeline: [{at: 0s, timeout: n1}]")
	x := f.Explain(1, scenarios.Options{Subject: core.Subject()})
	require.Regexp(t, `(?s)n1 answers no client.*write to n1: the commit index does not.*wins: the commit index rises.*`+
		`restart of n1: the commit index rises`, x.Text())
	require.NotContains(t, x.Text(), "waits for a majority")
}

func TestAbsentVoterIsRestartedLast(t *testing.T) {
	o := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(n *scenariotest.Broken, m *raftdef.Message) bool {
		return n.ID != 1 && m.From != 1
	}})
	for _, fault := range []string{"crash", "pause"} {
		f := scenariotest.Parse(t, "duration: 2s\ncluster: {nodes: 3, pre_vote: true}\n"+
			"timeline: [{at: 0s, timeout: n1}, {at: 1s, "+fault+": n1}]")
		require.Regexp(t, `(?s)of n2 and n3: no leader.*restart of n1: a leader is`,
			new(f.Explain(1, o)).Text())
	}
}
