package scenarios_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestSharesAndRegionsAreRefusedWithARemedy(t *testing.T) {
	const placed = "network: {regions: {us: [n1, n2, c1], eu: n3, ap: c2}}\n"
	for text, want := range map[string]string{
		`expect: {failover: "< 2s", seeds: 101%}`:                "100%",
		`expect: {failover: "< 2s", seeds: -1%}`:                 "%",
		`expect: {failover: "< 2s", seeds: 0%}`:                  "raise the share",
		`expect: {failover: "< 2s", seeds: 0.99}`:                "like 99%",
		`expect: {failover: "< 2s", seeds: 1..100}`:              "the seeds to run are a key of the file",
		"expect: {always: safety, seeds: 99%}":                   "always takes no share",
		"expect: {history: linearizable, seeds: 99%}":            "history takes no share",
		"expect: {liveness: core, seeds: 99%}":                   "liveness takes no share",
		"expect: {elections: 1, replicas: identical, seeds: 9%}": "replicas takes no share",
		`expect: {latency: "< 1s", on: c3}`:                      `there is no client "c3"; clients.count is 2`,
		`expect: {latency: "< 1s", on: n1}`:                      "write on: c1, or on: region(NAME)",
		"network: {regions: {us: [n1, c1]}}":                     "c2 has no region; put each of the 2 clients into a region",
		"network: {regions: {us: [n1, c1, c2, c3]}}":             `there is no client "c3"`,
		"network: {regions: {us: [c1, c2], eu: [n1, c1]}}":       "c1 is already in region us",
		"network: {regions: {us: [n1, clients]}}":                "name each client",

		placed + `expect: {latency: "< 1s", on: region(eu)}`: "region eu has no clients",
		placed + `expect: {latency: "< 1s", on: region(uk)}`: `unknown region "uk"`,
		placed + "timeline: [{at: 1s, crash: region(ap)}]":   "region ap has no nodes",
	} {
		_, err := scenarios.Parse("a.yaml", []byte("duration: 2s\nclients: {count: 2}\n"+text))
		require.ErrorContains(t, err, want, text)
		require.Regexp(t, `^a.yaml:[34]:\d+: `, err.Error())
	}
}

func TestGoalsSurviveFormatting(t *testing.T) {
	f, err := scenarios.Parse("a.yaml", []byte(`
duration: 2s
clients: {count: 2}
network: {regions: {us: [n1, n2, n3, c1], ap: c2}}
expect:
  - {members: [n1, n2, n3]}
  - {latency: {put: {p50: "< 1s", p99: "< 2s"}}, on: region(ap), seeds: 99.5%}
  - {abandoned: 0, on: c1, seeds: 100%}
  - {by: 1s, leader: elected, seeds: 90%}
  - {during: 1s..2s, elections: 0, terms: "<= 1", on: n2, seeds: 50%}`))
	require.NoError(t, err)
	want := []string{
		"p50 put latency on region(ap) < 1s in 99.5% of the seeds",
		"p99 put latency on region(ap) < 2s in 99.5% of the seeds",
		"abandoned on c1 <= 0",
		"leader elected by 1s in 90% of the seeds",
		"elections on n2 == 0 in 50% of the seeds",
		"terms on n2 <= 1 in 50% of the seeds",
	}
	require.Equal(t, fmt.Sprint(want), fmt.Sprint(f.Scenario.Goals()))
	again, err := scenarios.Parse("b.yaml", script.Format(f.Scenario))
	require.NoError(t, err)
	require.Equal(t, f.Scenario.Goals(), again.Scenario.Goals())
}

// Fuzzing and shrinking change the number of clients, and then format the scenario.
func TestAnyNumberOfClientsKeepsItsRegions(t *testing.T) {
	f, err := scenarios.Parse("a.yaml", []byte(`
duration: 2s
clients: {count: 3}
network:
  regions: {us: [n1, n2, c2], eu: [n3, c1], ap: c3}
  links: [{between: [ap, all], latency: 50ms}, {between: [us, eu], latency: 20ms}]`))
	require.NoError(t, err)
	for count, want := range [][]string{nil, {"eu"}, {"eu", "us"}, {"eu", "us", "ap"}, {"eu", "us", "ap", "eu"}} {
		changed := *f.Scenario
		changed.Clients.Count = count
		again, err := scenarios.Parse("b.yaml", script.Format(&changed))
		require.NoError(t, err, count)
		for _, s := range []*script.Scenario{&changed, again.Scenario} {
			var names []string
			for _, region := range s.ClientRegions() {
				names = append(names, region.Name)
			}
			require.Equal(t, want, names)
		}
	}
}
