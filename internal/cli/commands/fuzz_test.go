package commands

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/util/activity"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
)

func TestFuzzPlaysSoManyWorlds(t *testing.T) {
	inFolder(t, nil)
	got := raftsim(t, "fuzz", "--count", "6", "--out", "r.jsonl")
	require.Zero(t, got.code, got.err)
	require.Contains(t, got.out, "6 runs in ")

	got = raftsim(t, "fuzz", "--count", "9", "--resume", "r.jsonl")
	require.Zero(t, got.code, got.err)
	require.Contains(t, got.out, "9 runs in ")

	got = raftsim(t, "merge", "r.jsonl")
	require.Zero(t, got.code)
	require.Contains(t, got.out, "1 file: 9 runs, ")
}

// --print shows the scenario that run and replay play with that seed.
func TestFuzzPrintsAWorld(t *testing.T) {
	inFolder(t, nil)
	got := raftsim(t, "fuzz", "--seed", "7", "--print")
	require.Zero(t, got.code)
	require.NoError(t, os.WriteFile("seven.yaml", []byte(got.out), 0o666))
	written := records(t, raftsim(t, "run", "seven.yaml", "--seed", "7", "--json").out)
	drawn := records(t, raftsim(t, "run", "fuzz", "--seed", "7", "--json").out)
	require.Equal(t, written[0].Fingerprint, drawn[0].Fingerprint)
}

// What fails is grouped, and each failure has the commands that replay and shrink it.
func TestFuzzTellsFailuresByKind(t *testing.T) {
	inFolder(t, nil)
	refuse := func(raftdef.NodeID, nodeenv.Env, nodeenv.Options) (nodeenv.Process, error) {
		return nil, errors.New("no")
	}
	f := fuzzFlags{details: true, strategy: fuzz.Swarm, now: time.Now, options: scenarios.Options{Boot: refuse}}
	f.count.Value, f.out.Value, f.out.Given = 8, "r.jsonl", true
	got := running(t.Context(), func(ctx context.Context, s console.Streams) error { return fuzzWorlds(ctx, s, f) })
	require.Equal(t, 1, got.code)
	require.Equal(t, 1, strings.Count(got.out, ": 8 runs\n"), got.out)
	require.Contains(t, got.out, "  replay: raftsim replay r.jsonl:")
	require.Contains(t, got.out, "  shrink: raftsim shrink r.jsonl:")
	require.Equal(t, 1, strings.Count(got.out, "replay: "))
	groups, _, _ := strings.Cut(raftsim(t, "merge", "r.jsonl", "--details").out, "  not tested: ")
	require.Contains(t, groups, "replay: ")
	require.Contains(t, got.out, groups)

	require.NotContains(t, got.err, "replay: ")

	f.out.Given = false
	meter := new(activity.Meter) // the runs do not report to it, so it holds back no notice
	running(t.Context(), func(ctx context.Context, s console.Streams) error {
		s.Activity = meter
		return fuzzWorlds(ctx, s, f)
	})
	notices := meter.TakeNotices()
	require.Len(t, notices, 1, "each new failure is announced once")
	require.Contains(t, notices[0], "\n  replay: raftsim replay fuzz --seed ")

	f.first = true
	got = running(t.Context(), func(ctx context.Context, s console.Streams) error { return fuzzWorlds(ctx, s, f) })
	require.Regexp(t, `(?m)^1 run in [\d.]+s, \d+ seconds? of cluster time: 1 failed\n.*injected`, got.out)
}

// With --nodes it is the scenario with so many nodes that is printed: the one that is played.
func TestFuzzPrintsAWorldOfSoManyNodes(t *testing.T) {
	inFolder(t, nil)
	got := raftsim(t, "fuzz", "--seed", "7", "--nodes", "7", "--print")
	require.Zero(t, got.code)
	require.Contains(t, got.out, "\n  nodes: 7\n")
	got = raftsim(t, "fuzz", "--strategy", "priority", "--seed", "7", "--nodes", "7", "--print")
	require.Equal(t, 2, got.code)
	require.Contains(t, got.err, "--strategy priority chooses the cluster size")
}

// A command line that is wrong leaves no file in the way of the one that is right.
func TestFuzzBeginsNoFileForNothing(t *testing.T) {
	inFolder(t, nil)
	require.Equal(t, 2, raftsim(t, "fuzz", "--strategy", "magic", "--out", "r.jsonl").code)
	got := raftsim(t, "fuzz", "--count", "1", "--out", "r.jsonl")
	require.Zero(t, got.code, got.err)
}

// What was found is told even where the hunt cannot go on.
func TestFuzzTellsWhatItFoundBeforeItFailed(t *testing.T) {
	inFolder(t, map[string]string{"corpus/kept-0003.yaml.part/x": ""}) // a folder where a file is to be
	twice := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if names, err := env.FS().List(); err != nil || len(names) > 0 {
			return nil, errors.New("once is enough")
		}
		return replica.New(o)(id, env)
	}
	f := fuzzFlags{strategy: fuzz.Guided, now: time.Now, options: scenarios.Options{Boot: twice}}
	f.count.Value, f.corpus.Value, f.corpus.Given = 40, "corpus", true
	var failure error
	got := running(t.Context(), func(ctx context.Context, s console.Streams) error {
		failure = fuzzWorlds(ctx, s, f)
		return failure
	})
	require.ErrorContains(t, failure, "kept-0003.yaml.part")
	require.Equal(t, 2, got.code)
	require.Contains(t, got.out, "once is enough")
}
