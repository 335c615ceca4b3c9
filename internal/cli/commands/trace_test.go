package commands

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
)

// A trace holds all that it takes to play its run again: neither the scenario's file nor the seed is needed any more.
func TestATraceIsPlayedAgainAndShrunk(t *testing.T) {
	inFolder(t, map[string]string{"impatient.yaml": impatient})
	asFile := raftsim(t, "replay", "--details", "impatient.yaml", "--seed", "3")
	shrunk := raftsim(t, "shrink", "impatient.yaml", "--seed", "3")
	events := records(t, raftsim(t, "replay", "impatient.yaml", "--seed", "3", "--json").out)[0].Events
	for name, more := range map[string][]string{
		"whole": nil, "logged": {"--log"}, "stopped": {"--at", "100ms"}, "at its end": {"--event", fmt.Sprint(events)},
	} {
		t.Run(name, func(t *testing.T) {
			trace := raftsim(t, append([]string{"replay", "impatient.yaml", "--seed", "3", "--trace"}, more...)...).out
			t.Chdir(t.TempDir())
			require.NoError(t, os.WriteFile("trace.txt", []byte(trace), 0o666))
			require.Equal(t, asFile, raftsim(t, "replay", "--details", "trace.txt"))
			require.Equal(t, asFile, raftsim(t, "replay", "--details", "trace.txt", "--seed", "3"))
			got := raftsim(t, "shrink", "trace.txt")
			require.Zero(t, got.code)
			require.Equal(t, strings.Replace(shrunk.out, "from impatient.yaml with", "from trace.txt with", 1), got.out)
		})
	}
}

// What a run was played with is what its trace is played with: a world drawn from the seed, a faulty process.
func TestATraceOfWhatIsNoFile(t *testing.T) {
	inFolder(t, nil)
	for _, name := range []string{"fuzz", "fuzz-timeouts:0301640501020a", "leader-failure"} {
		trace := raftsim(t, "replay", name, "--seed", "2", "--trace").out
		require.NoError(t, os.WriteFile("trace.txt", []byte(trace), 0o666))
		require.Equal(t, raftsim(t, "replay", name, "--seed", "2"), raftsim(t, "replay", "trace.txt"), name)
	}
	trace := running(t.Context(), replays(panicking(), "--trace", "fuzz-timeouts:0301640501020a")).out
	require.NoError(t, os.WriteFile("trace.txt", []byte(trace), 0o666))
	got := running(t.Context(), func(ctx context.Context, s console.Streams) error {
		return shrinkRun(ctx, s, "trace.txt", shrinkFlags{options: panicking()})
	})
	require.Zero(t, got.code, got.err)
	require.Contains(t, got.out, "- violates: no-panic")
}

func TestWhatIsWrongWithATraceIsSaid(t *testing.T) {
	inFolder(t, map[string]string{"impatient.yaml": impatient, "calm.yaml": calm})
	trace := raftsim(t, "replay", "impatient.yaml", "--seed", "3", "--trace").out
	stopped := raftsim(t, "replay", "impatient.yaml", "--seed", "3", "--trace", "--event", "20").out
	events := trace[strings.Index(trace, "#1 "):]
	replaced := func(old, with string) string {
		require.Contains(t, trace, old)
		return strings.Replace(trace, old, with, 1)
	}
	for name, c := range map[string]struct{ text, says string }{
		"cut between lines": {trace[:strings.Index(trace, "\n#20 ")+1],
			"the trace is truncated; write it again with: raftsim replay impatient.yaml --seed 3 --trace > FILE"},
		"cut within a line":   {trace[:strings.Index(trace, "\n#20 ")+9], "the trace is truncated"},
		"without its end":     {trace[:strings.Index(trace, "end of trace")], "the trace is truncated"},
		"cut in its end":      {trace[:strings.Index(trace, "fingerprint")], "the trace is truncated"},
		"cut in its head":     {trace[:strings.Index(trace, "| duration")], "header is truncated"},
		"without a seed":      {replaced("seed: 3\n", ""), "header is truncated or corrupt"},
		"of no seed":          {replaced("seed: 3\n", "seed: three\n"), "header is truncated or corrupt"},
		"without a head":      {events, "the trace has no header"},
		"of another form":     {replaced("raftsim trace 1\n", "raftsim trace 2\n"), `unknown format "raftsim trace 2"`},
		"of another scenario": {replaced("duration: 2s", "duration: 2w"), "impatient.yaml in trace.txt:3:11: "},
	} {
		require.NoError(t, os.WriteFile("trace.txt", []byte(c.text), 0o666))
		for _, command := range []string{"replay", "shrink"} {
			got := raftsim(t, command, "trace.txt")
			require.Equal(t, 2, got.code, name)
			require.Empty(t, got.out, name)
			require.Contains(t, got.err, c.says, name)
			require.True(t, strings.HasPrefix(got.err, "raftsim: "), got.err)
		}
	}

	// A trace that differs from the run is still replayed, with a warning.
	event20 := events[strings.Index(events, "#20 "):strings.Index(events, "#21 ")]
	for _, c := range []struct{ text, says string }{
		{replaced("seed: 3\n", "seed: 4\n"), "the code under test has changed, or the trace was edited\n  then: #"},
		{strings.Replace(replaced("seed: 3\n", "seed: 4\n"), "by: ", "by: v9 ", 1), "the trace is from raftsim v9 "},
		{replaced("#20 ", "#20 1"), "differs from the trace from event 20 on"},
		{replaced(event20, ""), "\n  then: #21 "},
		{replaced("end of trace", "#99 9s n1 boots\nend of trace"), "then: #99 9s n1 boots\n  now:  (the run had ended)"},
		{strings.Replace(stopped, "trace: stopped", "trace: violation", 1), "then: (the run had ended)\n  now:  #21 "},
		{replaced(", fingerprint ", ", fingerprint 0"), "the events match, but their contents differ"},
		{strings.Replace(stopped, ", fingerprint ", ", fingerprint 0", 1), "the events match, but their contents differ"},
		{replaced("trace: violation", "trace: pass"), "the verdict pass is now violation"},
	} {
		require.NoError(t, os.WriteFile("trace.txt", []byte(c.text), 0o666))
		for command, code := range map[string]int{"replay": 1, "shrink": 0} {
			got := raftsim(t, command, "trace.txt")
			require.Equal(t, code, got.code, c.says)
			require.Contains(t, got.err, c.says)
			require.Contains(t, got.out, "split vote")
		}
	}

	require.NoError(t, os.WriteFile("trace.txt", []byte(trace), 0o666))
	for line, says := range map[string]string{
		"replay trace.txt --seed 4 --search 9":       "use only one",
		"run trace.txt":                              "trace.txt: this is a trace, not a scenario",
		"shrink " + filepath.Join("no", "trace.txt"): "no such file",
	} {
		got := raftsim(t, strings.Fields(line)...)
		require.Equal(t, 2, got.code, line)
		require.Contains(t, got.err, says, line)
	}

	passing := raftsim(t, "replay", "calm.yaml", "--seed", "1", "--trace").out
	require.NoError(t, os.WriteFile("trace.txt", []byte(passing), 0o666))
	got := raftsim(t, "shrink", "trace.txt")
	require.Equal(t, 4, got.code)
	require.Equal(t, "trace.txt with seed 1: the run passes, so there is nothing to shrink\n", got.err)
}

// A trace says which core it is of, and is played with no other.
func TestATraceIsPlayedWithItsMutant(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	sound := raftsim(t, "replay", "calm.yaml", "--seed", "1", "--trace").out
	defer func() { mutant.Built = "" }()
	mutant.Built = "figure-8" // which does not show in this run
	faulty := raftsim(t, "replay", "calm.yaml", "--seed", "1", "--trace").out
	require.Equal(t, sound, strings.Replace(faulty, "mutant: figure-8\n", "", 1))
	require.NoError(t, os.WriteFile("sound.txt", []byte(sound), 0o666))
	require.NoError(t, os.WriteFile("faulty.txt", []byte(faulty), 0o666))

	require.Zero(t, raftsim(t, "replay", "faulty.txt").code)
	got := raftsim(t, "replay", "sound.txt")
	require.Equal(t, 2, got.code)
	require.Equal(t, "raftsim: sound.txt is a trace of the unmutated core, not of mutant figure-8\n", got.err)
	got = raftsim(t, "replay", "faulty.txt", "--mutant", "quorum-third")
	require.Equal(t, 2, got.code)
	require.Contains(t, got.err, "this raftsim was built with mutant figure-8; use an unmutated one for quorum-third")
}
