package main

import (
	"context"
	"errors"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/switched"
)

func TestCatchIsLostOnlyIfItsRateFalls(t *testing.T) {
	type pattern struct{ every, offset uint64 }
	always, never := pattern{1, 0}, pattern{1, 1}
	compare := func(caught ...pattern) (finding, error) {
		return runner(func(_ context.Context, s side, from, to uint64) (runs []record, err error) {
			for seed := from; seed < to; seed++ {
				runs = append(runs, record{Seed: seed, Verdict: "inconclusive"})
				if seed%caught[s].every == caught[s].offset {
					runs = append(runs, record{Seed: seed, Verdict: "violation"})
				}
			}
			return runs, nil
		}).compareCatches(t.Context())
	}
	for name, c := range map[string]struct {
		before, after pattern
		worse         bool
	}{
		"kept":                  {always, always, false},
		"gained":                {never, always, false},
		"lost":                  {always, never, true},
		"half as often":         {always, pattern{2, 0}, false},
		"a third as often":      {always, pattern{3, 0}, true},
		"rare, at another seed": {pattern{400, 0}, pattern{400, 399}, false},
		"rare and much rarer":   {pattern{60, 0}, pattern{1000, 999}, true},
		"rarer within chance":   {pattern{400, 0}, pattern{1000, 999}, false},
		"rare and lost":         {pattern{400, 0}, never, true},
	} {
		f, err := compare(c.before, c.after)
		require.NoError(t, err, name)
		require.Equal(t, c.worse, f.worse, "%s: %s", name, f.text)
	}
	_, err := compare(never, never)
	require.ErrorContains(t, err, "neither build")
}

func TestCatchMovesOnlyToAStoredScenario(t *testing.T) {
	// The release catches the mutant with every seed. This tree does so only in a file with the text "catches", and
	// otherwise only with the seed 5000.
	in := func(stored ...switched.StoredRun) runner {
		return func(_ context.Context, s side, from, to uint64) (runs []record, err error) {
			for seed := stored[s].Seed + from; seed < stored[s].Seed+to; seed++ {
				if s == released || stored[s].Text == "catches" || seed == 5000 {
					runs = append(runs, record{Seed: seed, Verdict: "violation"})
				}
			}
			return runs, nil
		}
	}
	for name, c := range map[string]struct {
		is           switched.StoredRun
		worse, moved bool
	}{
		"lost":                  {switched.StoredRun{Scenario: "old"}, true, false},
		"deleted":               {switched.StoredRun{}, true, false},
		"another seed":          {switched.StoredRun{Scenario: "old", Seed: 5000}, true, false},
		"replaced":              {switched.StoredRun{Scenario: "new", Text: "catches"}, false, true},
		"rewritten":             {switched.StoredRun{Scenario: "old", Text: "catches"}, false, true},
		"replaced by rare case": {switched.StoredRun{Scenario: "new", Seed: 5000}, true, true},
	} {
		f, err := compareStored(t.Context(), switched.StoredRun{Scenario: "old"}, c.is, in)
		require.NoError(t, err, name)
		require.Equal(t, c.worse, f.worse, "%s: %s", name, f.text)
		require.Equal(t, c.moved, f.moved, name)
		require.Contains(t, f.text, "caught by 0 of 24 seeds, and by 24 in the release", name)
	}
}

// printing returns a command that prints a text and exits with a code.
func printing(text, code string) *exec.Cmd {
	return exec.Command("sh", "-c", `echo "$0"; exit $1`, text, code)
}

func TestNewAlarmsAndLostRulesAreWorse(t *testing.T) {
	const (
		held     = `{"verdict":"pass","rules":[{"name":"r","outcome":"held"}]}`
		partly   = `{"verdict":"pass","rules":[{"name":"r","outcome":"partly"}]}`
		untested = `{"verdict":"pass","rules":[{"name":"r","outcome":"not provoked"}]}`
		fails    = held + `{"verdict":"violation","property":"p","code":"a"}`
		twice    = held + `{"verdict":"violation","property":"p","code":"a","failures":[{"property":"p","code":"b"}]}`
		warns    = held + `{"verdict":"pass","deviations":[{"property":"p","code":"a"}]}`
	)
	// later is what both builds print for the further seeds.
	for _, c := range []struct{ before, after, later, want string }{
		{held, held + partly, untested, ""},
		{partly, held, untested, ""},
		{warns, warns, untested, ""},
		{fails, held, untested, ""},
		{held, untested, held, ""},
		{held, warns, warns, ""},
		{held, partly, untested, "rule r is now tested only in part"},
		{partly, untested, untested, "rule r is no longer tested"},
		{held, warns, held, "new warning p/a"},
		{warns, fails, held, "new violation p/a"},
		{fails, `{"verdict":"violation","property":"p","code":"a","path":"other"}`, held, "new violation p/a in other"},
		{fails, twice, held, "new violation p/b"},
		{held, `{"verdict":"inconclusive"}`, held, "new inconclusive"},
		{held, `{"verdict":"pass","unmet":[{"name":"history"}]}`, held, "new unmet obligation history"},
	} {
		f, err := runner(func(_ context.Context, s side, from, to uint64) ([]record, error) {
			text := [sides]string{c.before, c.after}[s]
			if from > 0 {
				text = c.later
			}
			return runSeeds(printing(text, "1"), from, to)
		}).compareAlarms(t.Context())
		require.NoError(t, err)
		require.Equal(t, c.want != "", f.worse, "%+v: %s", c, f.text)
		require.Contains(t, f.text, c.want)
	}
}

func TestBrokenCommandIsAnError(t *testing.T) {
	for _, cmd := range []*exec.Cmd{
		printing("{}", "2"), printing("", "0"), printing("PASS", "0"), exec.Command("./absent"),
	} {
		_, err := runSeeds(cmd, 1, 1)
		require.Error(t, err, cmd)
	}
}

func TestSlowdownIsMeasuredDespiteOutliers(t *testing.T) {
	for ratio, worse := range map[float64]bool{0.5: false, 1: false, 1.049: false, 1.051: true} {
		calls := [sides]int{0, 3}
		f, err := timer(func(_ context.Context, s side, _ int) (float64, error) {
			calls[s]++
			if calls[s]%5 == 0 {
				return 3, nil
			}
			return [sides]float64{1, ratio}[s], nil
		}).compare(t.Context())
		require.NoError(t, err)
		require.Equal(t, worse, f.worse, f.text)
	}
}

func TestSpeedIsAveragedOverLayouts(t *testing.T) {
	for name, c := range map[string]struct {
		ratios [manyLayouts]float64
		worse  bool
		text   string
	}{
		"slow in most layouts, but not on average": {
			[...]float64{1.06, 1.06, 1.06, 1.06, 1.06, 1.06, 0.96, 0.96, 0.96, 0.96, 0.96}, false, "+1.6% CPU time"},
		"fast only in the first layouts": {
			[...]float64{1, 1, 1.08, 1.08, 1.08, 1.08, 1.08, 1.08, 1.08, 1.08, 1.08}, true, "+8.0% CPU time"},
		"well below the limit": {
			[...]float64{1.04, 0.96, 1.02, 1, 1.01, 2, 2, 2, 2, 2, 2}, false, "over 5 layouts (-4.0 to +4.0%)"},
	} {
		f, err := timer(func(_ context.Context, s side, layout int) (float64, error) {
			return [sides]float64{1, c.ratios[layout]}[s], nil
		}).compare(t.Context())
		require.NoError(t, err)
		require.Equal(t, c.worse, f.worse, name)
		require.Contains(t, f.text, c.text, name)
	}
}

func TestEveryBenchmarkedProgramHasItsOwnLayout(t *testing.T) {
	w := &workspace{dir: "work", sources: [sides]string{"old", "new"}}
	command := regexp.MustCompile(`^go -C (\S+) build -ldflags=.*-randlayout=([1-9]\d*) -o (\S+) `)
	seeds, sources := map[string]bool{}, map[string]string{}
	for _, args := range w.linkCommands() {
		m := command.FindStringSubmatch(strings.Join(args, " "))
		require.NotNil(t, m, args)
		seeds[m[2]], sources[m[3]] = true, m[1]
	}
	require.Len(t, seeds, int(sides)*manyLayouts)
	require.Len(t, sources, len(seeds))
	for layout := range manyLayouts {
		for s := range sides {
			require.Equal(t, w.sources[s], sources[w.linked(s, layout)])
		}
	}
}

func TestSecondsPerRun(t *testing.T) {
	for _, line := range []string{`{"cpu_s_per_run":2,"events_per_run":5}`, `{"ns_per_event":500,"events_per_run":4e6}`} {
		seconds, err := secondsPerRun([]byte(line))
		require.NoError(t, err)
		require.Equal(t, 2.0, seconds)
	}
	_, err := secondsPerRun([]byte(`{"events_per_run":5}`))
	require.Error(t, err)
}

func TestReportPassesOnlyIfEveryCheckDoes(t *testing.T) {
	checks := []check{
		{"worse", func(context.Context) (finding, error) { return finding{worse: true}, nil }},
		{"broken", func(context.Context) (finding, error) { return finding{}, errors.New("no program") }},
		{"same", func(context.Context) (finding, error) { return finding{}, nil }},
	}
	only := func(pattern string) error {
		return report(t.Context(), t.Output(), checks, regexp.MustCompile(pattern))
	}
	require.NoError(t, only("same"))
	require.ErrorContains(t, only(""), "2 of 3")
	require.ErrorContains(t, only("typo"), "matches no")
}

func TestEveryCorrectMachineMustPass(t *testing.T) {
	const output = "=== RUN   Test\n=== RUN   Test/a\n=== RUN   Test/a/seed=1\n=== RUN   Test/b\n"
	f, err := compareSubtests(func(_ side, subtest string) (string, bool) { return output, subtest != "b" })
	require.NoError(t, err)
	require.Equal(t, finding{text: `2 pass, with 0 gaps; the release fails ["b"]`}, f)

	f, err = compareSubtests(func(s side, _ string) (string, bool) { return output, s == released })
	require.NoError(t, err)
	require.True(t, f.worse)

	_, err = compareSubtests(func(side, string) (string, bool) { return "=== RUN   Test\n", true })
	require.ErrorContains(t, err, "no subtest")
}
