package progress_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func requireStall(t *testing.T, r scenarios.Result, code string) {
	t.Helper()
	require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
	require.Equal(t, script.Progress+"/"+code, r.Property+"/"+r.Code, r.Line())
}

// stopsServing returns nodes that ignore or reject one kind of request after a second.
func stopsServing(op kv.Op, reject bool) scenarios.Options {
	return scenariotest.Breaking(scenariotest.Broken{OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
		broken := q.Op == op && b.Env.Now() > time.Second
		if broken && reject {
			b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.Busy})
		}
		return broken
	}})
}

func TestClusterThatStopsServingFailsWithoutLiveness(t *testing.T) {
	const text = "duration: 3s\nclients: {count: 2, rate: 20/s, timeout: 200ms, mix: {get: 50%, put: 50%}}\n"
	requireStall(t, scenariotest.Play(t, text, stopsServing(kv.Put, true)), "write-rejected")
	requireStall(t, scenariotest.Play(t, text, stopsServing(kv.Put, false)), "write-unanswered")
	requireStall(t, scenariotest.Play(t, text, stopsServing(kv.Get, false)), "read-unanswered")
	requireStall(t, scenariotest.Play(t, text+"timeline: [{during: 900ms..2s, crash: all}]", stopsServing(kv.Put, true)),
		"write-rejected")
	requireStall(t, scenariotest.Play(t, text+"timeline: [{at: 500ms, crash: n1}]", stopsServing(kv.Put, true)), "write-rejected")
}

// A small write to a key of its own succeeds in each of these clusters.
func TestProgressRepeatsTheWorkloadsRequests(t *testing.T) {
	const text = "duration: 3s\n" +
		"clients: {count: 2, rate: 20/s, timeout: 200ms, keys: 4, value_size: 64B, mix: {put: 50%, append: 50%}}\n"
	rejecting := func(until time.Duration, rejects func(*kv.Request) bool) scenarios.Options {
		onRequest := func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
			broken := b.Env.Now() > time.Second && b.Env.Now() < until && rejects(q)
			if broken {
				b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.Busy})
			}
			return broken
		}
		return scenariotest.Breaking(scenariotest.Broken{OnRequest: onRequest})
	}
	large := func(q *kv.Request) bool { return len(q.Value) > 16 }
	for name, rejects := range map[string]func(*kv.Request) bool{
		"size": large,
		"kind": func(q *kv.Request) bool { return q.Op == kv.Append },
		"key":  func(q *kv.Request) bool { return q.Key == "k2" },
	} {
		t.Run(name, func(t *testing.T) {
			for _, expect := range []string{"", "expect: [{liveness: core}, {history: linearizable}]"} {
				requireStall(t, scenariotest.Play(t, text+expect, rejecting(time.Hour, rejects)), "write-rejected")
				r := scenariotest.Play(t, text+expect, rejecting(4*time.Second, rejects))
				require.Equal(t, scenarios.Pass, r.Verdict, "it recovers within the bound: %s", r.Line())
			}
		})
	}
	const faulty = "timeline: [{at: 500ms, partition: [[n1], [n2], [n3]]}]\nexpect: {liveness: core}"
	requireStall(t, scenariotest.Play(t, text+faulty, rejecting(time.Hour, large)), "write-rejected")
}

func TestLostLastRequestIsNoOutage(t *testing.T) {
	f, err := scenarios.Load("one-datacenter@network.loss=5%")
	require.NoError(t, err)
	for seed := uint64(1); seed <= 200; seed++ {
		r := f.Run(seed, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", seed, r.Line())
		require.False(t, r.Measurements.Down, "seed %d", seed)
	}
	r := scenariotest.Play(t, "duration: 3s\ntimeline: [{during: 1s..3s, crash: all}]"+scenariotest.Writers, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.True(t, r.Measurements.Down, "an outage that a fault caused lasted at least until the end")
}

func TestStallCodesSayWhy(t *testing.T) {
	drop := func(unwanted func(*scenariotest.Broken, *raftdef.Message) bool) scenarios.Options {
		return scenariotest.Breaking(scenariotest.Broken{OnReceive: unwanted})
	}
	kind := func(k raftdef.MessageKind) scenarios.Options {
		return drop(func(_ *scenariotest.Broken, m *raftdef.Message) bool { return m.Kind == k })
	}
	noEntries := drop(func(b *scenariotest.Broken, m *raftdef.Message) bool {
		dropped := b.ID == 3 && b.Env.Now() > time.Second && len(m.Append.Entries) > 0
		if dropped { // n3 remains a follower
			b.Env.SetTimer(nodeenv.TimerElection, b.Env.Now()+300*time.Millisecond)
		}
		return dropped
	})
	const led = scenariotest.Writers + "\ntimeline: [{at: 0s, timeout: n1}"
	for _, test := range []struct {
		code, text string
		options    scenarios.Options
	}{
		{"no-winner", "", kind(raftdef.MsgVoteReply)},
		{"not-committed", "", scenariotest.Deaf},
		{"leaders-step-down", "cluster: {check_quorum: true}", scenariotest.Deaf},
		{"follower-behind", led + "]", noEntries},
		{"follower-needs-snapshot", led + ", {during: 500ms..1s, crash: n3}, {at: 900ms, snapshot: n1}]" +
			"\ncluster: {pre_vote: true, snapshot_keep: 0}", kind(raftdef.MsgInstallSnapshot)},
	} {
		t.Run(test.code, func(t *testing.T) {
			requireStall(t, scenariotest.Play(t, "duration: 2s\n"+test.text, test.options), test.code)
		})
	}
}

func TestExemptionsAreNamed(t *testing.T) {
	const liveness = "\nexpect: {liveness: core}"
	for _, test := range []struct{ name, text string }{
		{"no-quorum", "timeline: [{at: 1s, crash: [n1, n2]}]"},
		{"no-quorum", "cluster: {nodes: 1}\ntimeline: [{at: 0s, join: {nodes: n2, as: learner}}, " +
			"{at: 1s, cut: {from: rest, to: n2}}, {at: 1s, join: {nodes: n3, instead_of: n1}}]" + liveness},
		{"fault-in-effect", "timeline: [{at: 1s, partition: [[n1], [n2], [n3]]}]"},
		{"fault-in-effect", "timeline: [{at: 1s, cut: {from: all, to: all, messages: [AppendEntries]}}]"},
		{"fault-in-effect", "timeline: [{at: 1s, cut: {from: clients, to: all}}]"},
		{"tight-timeouts", "timeline: [{at: 1s, network: {latency: 1s}}]"},
		{"tight-timeouts", "cluster: {election_timeout: 150ms}"},
		{"data-lost", "timeline: [{at: 1s, wipe: [n1, n2]}]" + liveness},
		{"links-improved", "network: {loss: 30%}" + liveness},
		{"outsiders-muted", liveness},
	} {
		r := scenariotest.Play(t, "origin: fuzz\nduration: 2s\n"+test.text+scenariotest.Writers, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Contains(t, r.Exemptions, test.name, test.text)
	}
	const protected = "duration: 2s\ncluster: {pre_vote: true, check_quorum: true}" + scenariotest.Writers
	require.Empty(t, scenariotest.Play(t, protected, scenarios.Options{}).Exemptions)
	require.Empty(t, scenariotest.Play(t, protected+liveness, scenarios.Options{}).Exemptions)
	hidden := scenarios.Options{Subject: &subject.Subject{Name: "closed", Boot: scenariotest.ClosedBoot}}
	require.Equal(t, []string{"logs-hidden"}, scenariotest.Play(t, protected+liveness, hidden).Exemptions)
}

func TestUnsupportedActionDoesNotExcuseAStall(t *testing.T) {
	o := scenarios.Options{Subject: &subject.Subject{Name: "deaf", Boot: scenariotest.Deaf.Boot, Lacks: []string{subject.Transfer}}}
	r := scenariotest.Play(t, "duration: 2s\ntimeline: [{at: 1s, transfer: n2}]\nexpect: {liveness: core}", o)
	require.Equal(t, script.Progress, r.Property, r.Line())
}

// Without logs, only a client can show that the cluster works, so a lasting fault is healed instead of exempted.
func TestHiddenClusterIsHealedToConfirmAnOutage(t *testing.T) {
	const text = "duration: 3s\ntimeline: [{at: 1s, crash: all}]" + scenariotest.Writers
	r := scenariotest.Play(t, text,
		scenarios.Options{Subject: &subject.Subject{Name: "closed", Boot: scenariotest.ClosedBoot}})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "all-healed")

	neverAgain := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if env.Now() > 0 {
			o.Timeouts.ElectionMin, o.Timeouts.ElectionMax = time.Hour, time.Hour
		}
		return scenariotest.ClosedBoot(id, env, o)
	}
	r = scenariotest.Play(t, text, scenarios.Options{Subject: &subject.Subject{Name: "closed", Boot: neverAgain}})
	requireStall(t, r, "write-rejected")
	require.Contains(t, r.Detail, "of healing all faults: its write did not complete")

	require.Equal(t, []string{"no-quorum"}, scenariotest.Play(t, text, scenarios.Options{}).Exemptions)
}

// A lost request costs the new client a whole timeout of the workload, which can be many rounds.
func TestLostRepeatsAreNoStall(t *testing.T) {
	const text = "name: lossy\nduration: 12s\nnetwork: {loss: 20%}\nexpect: {liveness: core}\n" +
		"clients: {count: 4, rate: 40/s, timeout: 10s, keys: 4, mix: {get: 30%, put: 40%, cas: 30%}}\n" +
		"timeline: [{at: 0s, crash: [n1, n2]}]\n"
	f, err := scenarios.Parse("lossy.yaml", []byte(text))
	require.NoError(t, err)
	extended := 0
	for seed := uint64(1); seed <= 200; seed++ {
		r := f.Run(seed, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", seed, r.Line())
		if slices.Contains(r.Exemptions, "lossy-client") {
			extended++
		}
	}
	require.NotZero(t, extended)

	ignoresKey := scenariotest.Broken{OnRequest: func(_ *scenariotest.Broken, _ nodeenv.ClientID, q *kv.Request) bool {
		return q.Op == kv.Put && q.Key != "probe"
	}}
	requireStall(t, f.Run(1, scenariotest.Breaking(ignoresKey)), "write-unanswered")
}
