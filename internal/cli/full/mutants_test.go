package full

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/render"
	"raftsim/internal/util/tier"
)

// Mutants are built from source, which is found from any directory.
func TestMutantsAreListedAnywhere(t *testing.T) {
	if _, file, _, _ := runtime.Caller(0); !filepath.IsAbs(file) {
		t.Skip("a program built with -trimpath does not know the path of its source")
	}
	inFolder(t, nil)
	got := raftsim(t, "mutants", "--list", "no-noop")
	require.Equal(t, 0, got.code, got.err)
	require.Contains(t, got.out, "no-noop\n  ")
}

func TestMutantsNeedGo(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	got := raftsim(t, "mutants")
	require.Equal(t, said{2, "", "raftsim: mutants are built with the Go tool, which is not in PATH: install Go and try again\n"}, got)
}

func TestMutantsThatAreNone(t *testing.T) {
	dir := t.TempDir()
	const about = "about: a\nsource: b\nproperty: monotonic\n"
	write := func(name, edit string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name+mutation.Extension), []byte(about+edit), 0o666))
	}
	write("one", "--- raft/core.go\n-never there\n")
	write("two", "--- raft/nothing.go\n-x\n")
	for line, says := range map[string][]string{
		"mutants quorum-fourth": {`unknown mutant "quorum-fourth"; the mutants are` + "\n  ack-before-fsync, ",
			" quorum-third,", "\nand any file whose name ends in .mutant"},
		"mutants quorum-thrid":       {`unknown mutant "quorum-thrid": did you mean quorum-third?`},
		"run --mutant quorum-fourth": {`unknown mutant "quorum-fourth"`},
		"mutants --hunts 0":          {"--hunts 0: want a whole number from 1 to 1000"},
		"mutants --most-seeds 1001":  {"--most-seeds 1001: want a whole number from 1 to 1000"},
		"mutants --list --hunts 3":   {"--hunts cannot be combined with --list"},
		"mutants --list no-such-one": {`unknown mutant "no-such-one"`},
		"mutants --dir nowhere":      {"nowhere: no such file"},
		"mutants --json --markdown":  {"--json cannot be combined with --markdown"},
		"run --without tidiness":     {"--without tidiness: unknown property; want one of election-safety, "},
		"mutants three --dir " + dir: {`unknown mutant "three" in ` + dir},
		// All that no longer apply are told at once.
		"mutants --dir " + dir: {"mutant one no longer applies: raft/core.go, edit at ",
			"mutant two no longer applies: raft/nothing.go"},
	} {
		got := raftsim(t, strings.Fields(line)...)
		require.Equal(t, 2, got.code, line)
		require.Empty(t, got.out, line)
		for _, part := range says {
			require.Contains(t, got.err, part, line)
		}
	}
}

// The list says of every mutant that ships what its file says, and of those in a folder, whether they still apply or not.
func TestMutantsAreListed(t *testing.T) {
	c, err := mutation.Open(".")
	require.NoError(t, err)
	all, err := c.Shipped()
	require.NoError(t, err)
	want := ""
	for _, m := range all {
		want += m.Name + "\n  " + m.About + "\n"
	}
	require.Equal(t, said{0, want, ""}, raftsim(t, "mutants", "--list"))
	require.Contains(t, want, "quorum-third\n  ")

	dir := t.TempDir()
	text := "about: It does\n  too much.\nsource: b\nproperty: monotonic\n--- raft/core.go\n-never there\n"
	for _, name := range []string{"one", "two"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name+mutation.Extension), []byte(text), 0o666))
	}
	require.Equal(t, said{0, "two\n  It does too much.\n", ""}, raftsim(t, "mutants", "two", "--list", "--dir", dir))
	require.Equal(t, said{0, `{"mutant":"two","about":"It does too much.","source":"b","expected":"monotonic"}` + "\n", ""},
		raftsim(t, "mutants", "two", "--list", "--dir", dir, "--json"))

	require.NoError(t, os.Mkdir(filepath.Join(dir, "sub"), 0o777))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "sub", "three"+mutation.Extension), nil, 0o666))
	require.Contains(t, raftsim(t, "mutants", "--list", "--dir", dir).err, "three.mutant, which is in a subdirectory")
}

// A mutant that was caught is played again by the line that came with it, and its own lines carry it.
func TestMutantFlag(t *testing.T) {
	tier.Require(t, tier.CI)
	run := func(args ...string) (render.Record, int) {
		cmd := process(t, args...)
		var out strings.Builder
		cmd.Stdout, cmd.Stderr = &out, os.Stderr
		_ = cmd.Run()
		found := records(t, out.String())
		require.Len(t, found, 1)
		return found[0], cmd.ProcessState.ExitCode()
	}
	sound, code := run("replay", "chaos-5", "--seed", "1", "--json")
	require.Zero(t, code)
	require.Equal(t, "pass", sound.Verdict)

	broken, code := run("run", "chaos-5", "--seed", "1", "--json", "--mutant", "quorum-third")
	require.Equal(t, 1, code)
	require.Equal(t, "violation", broken.Verdict)
	require.Regexp(t, `^raftsim replay scenarios/bench/chaos-5.yaml --seed 1 --failure \S+ --mutant quorum-third$`,
		broken.Replay)
	again, code := run(append(strings.Fields(broken.Replay)[1:], "--json")...)
	require.Equal(t, 1, code)
	require.Equal(t, broken.Fingerprint, again.Fingerprint)
	require.Equal(t, broken.Detail, again.Detail)
}

// Hunts that were interrupted have not seen every mutant caught.
func TestInterruptedHuntsAreInconclusive(t *testing.T) {
	caught, survived := mutation.Score{Hunts: 1, Caught: true}, mutation.Score{Hunts: 1, Missed: 1}
	for _, c := range []struct {
		scores []mutation.Score
		wanted int
		code   int
	}{
		{nil, 2, console.ExitNothingRan},
		{[]mutation.Score{caught}, 2, console.ExitInconclusive},
		{[]mutation.Score{survived}, 2, console.ExitViolation},
		{[]mutation.Score{caught, caught}, 2, console.ExitPass},
	} {
		got := running(t.Context(), func(_ context.Context, s console.Streams) error {
			return (&hunt{s: s, scores: c.scores}).conclude(c.wanted)
		})
		require.Equal(t, c.code, got.code)
	}
}

func TestEvidenceCountsEveryMutant(t *testing.T) {
	c, err := mutation.Open(".")
	require.NoError(t, err)
	all, err := c.Shipped()
	require.NoError(t, err)
	text, err := os.ReadFile(filepath.Join(c.Root, "docs", "reference", "evidence.md"))
	require.NoError(t, err)
	require.Regexp(t, fmt.Sprintf(`\[mutants\].*\| \d+ of %d \|`, len(all)), string(text), "measure the new mutants")
}

// The scoreboard is a table for people and an object a mutant for programs, and a survivor is exit code 1.
func TestMutantsScoreboard(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Setenv(asCommand, "1") // what is shrunk asks this program
	dir := t.TempDir()
	harmless := filepath.Join(dir, "harmless"+mutation.Extension)
	require.NoError(t, os.WriteFile(harmless, []byte("about: Nothing is broken.\nsource: a test\nproperty: monotonic\n"+
		"--- raft/quorum/majority.go\n-func Majority(n int) int { return n/2 + 1 }\n+func Majority(n int) int { return 1 + n/2 }\n"), 0o666))

	got := raftsim(t, "mutants", "quorum-third", harmless, "--hunts", "2", "--most-seeds", "3")
	require.Equal(t, 1, got.code)
	require.Regexp(t,
		`\nquorum-third, first failure: raftsim replay \S+ --seed \d+ --failure \S+ --mutant quorum-third\n`+
			`survived: harmless\n$`, got.out)
	lines := strings.Split(strings.TrimSpace(got.out), "\n")
	require.Len(t, lines, 5)
	require.Regexp(t, `^mutant +caught +by +meant for +seeds \(median, range\) +without that check$`, lines[0])
	require.Regexp(t, `^quorum-third +2 of 2 +\S.* +election-safety +1, 1\.\.\d +[a-z-]+, \d+$`, lines[1])
	require.Regexp(t, `^harmless +0 of 2 +- +monotonic +- +-$`, lines[2])

	got = raftsim(t, "mutants", "quorum-third", "--hunts", "1", "--markdown", "--shrink", filepath.Join(dir, "minimal"))
	require.Zero(t, got.code, got.err)
	require.Regexp(t, `^\| mutant \| caught \| .* \| shrunk to \| CPU time \|\n\| ---( \| ---)+ \|\n`+
		`\| quorum-third \| 1 of 1 \| [a-z-]+ \| election-safety \| 1, 1\.\.1 \| [a-z-]+, \d+ \| \d entr(y|ies), \d nodes? \| \d\.\ds \|\n$`, got.out)

	got = raftsim(t, "mutants", "--json", "--hunts", "2", "quorum-third", "--alone")
	require.Zero(t, got.code, got.err)
	require.Regexp(t, `^\{"mutant":"quorum-third","caught":true,"property":"election-safety","hunts":2,"seeds_median":\d+,"seeds_min":\d+,"seeds_max":\d+,`, got.out)

	got = raftsim(t, "mutants", "--json", "--dir", dir, "--hunts", "1", "--most-seeds", "1", "--shrink", filepath.Join(dir, "minimal"))
	require.Equal(t, 1, got.code)
	require.Regexp(t, `^\{"mutant":"harmless","caught":false,"property":"","hunts":1,"seeds_median":0,`, got.out)
}
