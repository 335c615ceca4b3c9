package verdict_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

var (
	naiveFirst = flag.Uint64("naive-first", 1, "the seed of the first scenario of TestNaiveEvaluatorAgrees")
	naiveCount = flag.Uint64("naive-count", 80, "the number of its scenarios")
)

// generator writes scenarios of three seconds. Times are multiples of 100 ms, so that faults and windows often touch.
type generator struct{ *rand.Rand }

func (g generator) pick(choices string) string {
	all := strings.Split(choices, "|")
	return all[g.IntN(len(all))]
}

func (g generator) moment() string { return fmt.Sprintf("%d00ms", 1+g.IntN(30)) }

func (g generator) window() string {
	from := g.IntN(27)
	return fmt.Sprintf("during: %dms..%d00ms", 100*from, from+3+g.IntN(28-from))
}

// scenario returns a file without expectations, and one of its actions. Half of its faults never end.
func (g generator) scenario() (text, verb string) {
	text = fmt.Sprintf("duration: 3s\ncluster: {pre_vote: %s, check_quorum: %s, snapshot_every: 10, snapshot_keep: 2%s}\n"+
		"clients: {count: 2, rate: %s/s, timeout: %s, mix: {%s}}\ntimeline:\n", g.pick("true|false"), g.pick("true|false"),
		g.pick("||, disk_sync: 1ms..5ms"), g.pick("20|30"), g.pick("100ms|500ms"),
		g.pick("put: 100%|put: 100%|get: 40%, put: 15%, append: 15%, cas: 15%, delete: 15%"))
	text += "- {at: " + g.pick("0s|0s|500ms") + ", await: {name: winner, event: elected}}\n"
	if g.IntN(3) == 0 {
		text += fmt.Sprintf("- {at: %s, %s}\n", g.moment(), g.pick("join: n4|join: {nodes: n4, as: learner}|timeout: n2"))
	}
	if g.IntN(6) == 0 {
		text += "- {repeat: 2, every: " + g.pick("500ms|1s") + ", timeline: [{at: 700ms, transfer: follower}]}\n"
	}
	for range 1 + g.IntN(3) {
		action := g.pick("crash: leader|crash: follower|crash: [leader, follower]|crash: followers|pause: leader|" +
			"pause: followers|partition: [[leader], rest]|partition: [[follower], rest]|partition: [n1, n2, n3]|" +
			"partition: [[leader, c1], rest]|" +
			"cut: {from: followers, to: leader}|cut: {from: clients, to: all}|network: {loss: 100%}, on: leader")
		window := g.pick(g.window() + "|" + g.window() + "|after: winner, delay: 100ms..1s, for: 300ms..1s")
		text += fmt.Sprintf("- {%s, %s}\n", g.pick(window+"|at: "+g.moment()), action)
		verb, _, _ = strings.Cut(action, ":")
	}
	return text, verb
}

// expectations returns one item of each form. The check comes first in each.
func (g generator) expectations(verb string, onlyWrites bool) []string {
	by := func() string { return g.pick("by: end|by: " + g.moment()) }
	when := func() string { return g.pick(by() + "|" + g.window()) }
	limit := func() string { return `"` + g.pick("< 200ms|< 500ms|<= 1s|< 2s|< 1h|>= 50ms|> 90ms") + `"` }
	items := []string{
		"leader: elected, " + by(), "leader: n1, " + when(), "leader: none, " + when(),
		"leader: stepped-down, " + when(), "within: {terms: " + g.pick("1|3") + "}, leader: elected, of: " + verb,
		"members: [n1, n2, n3], " + by(), "learners: none, " + by(), "replicas: identical",
		`lag: "< ` + g.pick("2|5|20") + `", ` + when(), "first_leader: " + limit(),
		`abandoned: "` + g.pick("<= 0|< 3|>= 1") + `", ` + when(),
		"latency: {" + g.pick("p50|p90|p95|p99|p99.9|max") + ": " + limit() + "}, subject: raftsim, " + when(),
		"leader: [n1, n3], " + when(), "on: " + g.pick("n2|[n1, n3]|followers") + `, lag: "< 3", ` + when(),
		"never: " + g.pick("all-down|log-compacted"), "elections: " + g.pick("1|2") + ", " + when(),
		"after: winner, by: " + g.moment() + ", " + g.pick("leader: elected|elections: 0"),
		"after: winner, " + g.window() + ", " + g.pick("leader: [n1, n2]|failover: "+limit()+"|latency: "+limit()),
	}
	if !onlyWrites {
		items = append(items, "latency: {"+g.pick("get|put|append|cas|delete")+": "+limit()+"}, "+when())
	}
	for key := range strings.FieldsSeq("failover leaderless downtime latency latency_p50 latency_p99 latency_max") {
		if key != "downtime" || onlyWrites {
			items = append(items, key+": "+limit()+", "+when(), key+": "+limit()+", "+g.window())
		}
	}
	for m := script.Commits; m <= script.SplitVotes; m++ {
		items = append(items, fmt.Sprintf(`%v: "%s %s", %s`, m, g.pick("<|<=|>|>="), g.pick("1|2|3|20"), when()))
	}
	return append(items, "on: "+g.pick("n2|[n1, n3]")+", "+when()+", "+
		g.pick(`leader: stepped-down|candidacies: "< 2"|elections: 0|terms: "< 2"`))
}

func TestNaiveEvaluatorAgrees(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	seen, hopeless := map[string]map[truth]int{}, uint64(0)
	for seed := *naiveFirst; seed < *naiveFirst+*naiveCount; seed++ {
		g := generator{rand.New(rand.NewPCG(seed, 0))}
		text, verb := g.scenario()
		rec, plain := recordRun(scenariotest.Parse(t, text+"expect: {history: unchecked}"), seed)
		require.Equal(t, scenarios.Pass, plain.Verdict, "%s\n%s", plain.Line(), text)
		if !rec.last().connected() {
			hopeless++
		}
		for _, item := range g.expectations(verb, rec.scenario.Clients.Mix.Get == 0) {
			f := scenariotest.Parse(t, text+"expect: {"+item+"}")
			want, r := rec.evaluate(f.Scenario.Expect[1].Want), f.Run(seed, scenarios.Options{})
			lacksEvidence := len(r.Obligations.Unmet(obligation.Once)) > 0
			if failed := r.Verdict == scenarios.Violation; want == holds && failed || want == violated && !failed {
				t.Errorf("seed %d: {%s} is %s, but the run gives %s (lacks evidence: %v)\n%s",
					seed, item, want, r.Line(), lacksEvidence, text)
			}
			key, _, _ := strings.Cut(item, ":")
			if seen[key] == nil {
				seen[key] = map[truth]int{}
			}
			seen[key][want]++
		}
	}
	t.Log(seen)
	assert.Greater(t, hopeless, *naiveCount/10, "runs that lose their quorum for good")
	for _, key := range []string{"after", "on"} {
		assert.True(t, seen[key][holds] > 0 && seen[key][violated] > 0, "%s: %v", key, seen[key])
	}
	// These are no conditions on a correct cluster's run: they need a bug to fail, and the mutants test them.
	elsewhere := strings.Fields("always history liveness sometimes violates audit rule interrupt")
	for item := range emptyRunOutcomes() {
		if key, _, _ := strings.Cut(item, ":"); !slices.Contains(elsewhere, key) {
			assert.True(t, seen[key][holds] > 0 && seen[key][violated] > 0, "%s: %v", key, seen[key])
		}
	}
}
