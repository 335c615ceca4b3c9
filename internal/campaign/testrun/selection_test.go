package testrun

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
)

func TestPatternsNameSeeds(t *testing.T) {
	for run, want := range map[string]struct {
		seeds string
		whole bool
	}{
		"":                                       {"", true},
		"TestA/dir":                              {"", true},
		"TestA/dir/x/seed=906":                   {"906", false},
		`^TestA$/^dir$/^x$/^seed=906#01$`:        {"906", false},
		`^\QTestA\E$/^\Qdir\E$/x/^\Qseed=906\E$`: {"906", false},
		"A/(dir|a/b)/[x/|]/seed=(7|9)":           {"7,9", false},
		"A/dir/x/seed=1..5":                      {"1..5", false},
		"A/dir/x/seed=7|A/dir/y/seed=8|///seed=9": {"7,9", false},
		"A/dir/x/seed=7|TestA":                    {"7", true},
		"A/dir/x/seed=7|TestB":                    {"7", false},
	} {
		seeds, whole, err := selectedSeeds(parsePatterns(run), "TestA/dir/x")
		require.NoError(t, err, run)
		require.Equal(t, want.seeds, seeds.String(), run)
		require.Equal(t, want.whole, whole, run)
	}
	_, _, err := selectedSeeds(parsePatterns("TestA/seed=9.*"), "TestA")
	require.ErrorContains(t, err, "name a seed")
}

func TestMissingSubtestsAreNamed(t *testing.T) {
	for run, want := range map[string][2]string{
		"TestA":               {},
		"TestA/":              {},
		"TestA/out":           {},
		"TestA/outage/":       {},
		"TestA/outage/seed=3": {},
		"TestA/dir":           {},
		"/outgae":             {},
		"TestB/outgae":        {},
		"TestA/outgae":        {"outgae", "outage"},
		"^TestA$/^outgae$":    {"outgae", "outage"},
		"A/outgae/seed=3":     {"outgae/seed=3", "outage"},
		"TestA/outage.yaml":   {"outage.yaml", "outage"},
		"TestA/outage/sed=33": {"outage/sed=33", ""},
		"TestA/outage-mine":   {"outage-mine", ""},
		"TestA/a+b":           {"a+b", `a\+b`},
		"TestA/unrelated":     {"unrelated", ""},
	} {
		name, nearest := parsePatterns(run)[0].missing("TestA", []string{"outage", "dir/file", "a+b"})
		require.Equal(t, want, [2]string{name, nearest}, run)
	}
}

func TestEachAlternativeMustSelectASubtest(t *testing.T) {
	for run, want := range map[string][]string{
		"TestA/^(outage|dir)$":      nil,
		"TestA/^(outage|typo)$":     {"typo"},
		"TestA/out(?:age|er)":       {"outer"},
		"TestA/dir/(file|x|y)":      {"dir/x", "dir/y"},
		"TestA/(dir|other)/(fi|la)": nil,
		"TestA/outage(-a|-b)?":      nil,
		"TestA/(?i:OUTAGE|DIR)":     nil,
		"TestA/outage/seed=(7|9)":   nil,
		"Test(A|B)/(outage|of-b)":   nil,
	} {
		var missing []string
		for _, p := range parsePatterns(run)[0].alternatives("TestA") {
			if name, _ := p.missing("TestA", []string{"outage", "dir/file", "other/last"}); name != "" {
				missing = append(missing, name)
			}
		}
		require.Equal(t, want, missing, run)
	}
}

func TestFailingScenarioMovesToTheFront(t *testing.T) {
	parse := func(name, more string) scenarios.File {
		f, err := scenarios.Parse(name, []byte("name: "+name+"\nduration: 1s\n"+more))
		require.NoError(t, err)
		return f
	}
	a, b, c := parse("a", ""), parse("b", ""), parse("c", `expect: [{elections: "> 99"}]`)
	order := func(files ...scenarios.File) (names string) {
		ordered, failure := New(t, Config{}).failingFirst(t, files, 2)
		require.Equal(t, ordered[0].Path == "c", failure != "")
		for _, f := range ordered {
			names += f.Path
		}
		return names
	}
	require.Equal(t, "cab", order(a, b, c))
	require.Equal(t, "ba", order(b, a))
}
