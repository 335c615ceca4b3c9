package commands

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
)

// slowFirstRun returns options under which seed 1 lasts until it is interrupted, and seed 2 fails. Seed 3
// interrupts, so with two workers seed 2 has finished by then.
func slowFirstRun(t *testing.T, ctx context.Context, interrupt func()) scenarios.Options {
	// A node cannot see its seed, but it can recognize a random draw.
	identify := func(env nodeenv.Env) uint64 {
		return env.(interface{ Draw(string, uint64) uint64 }).Draw("identify", 1<<60)
	}
	file, err := scenarios.Parse("calm.yaml", []byte(calm))
	require.NoError(t, err)
	seeds := map[uint64]uint64{}
	for _, seed := range []uint64{1, 3} {
		record := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			seeds[identify(env)] = seed
			return replica.New(o)(id, env)
		}
		file.Run(seed, scenarios.Options{Boot: record})
	}
	return scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		switch seed := seeds[identify(env)]; {
		case id != 1:
		case seed == 1:
			<-ctx.Done()
		case seed == 3:
			interrupt()
		default:
			return nil, errors.New("cannot boot")
		}
		return replica.New(o)(id, env)
	}}
}

func TestInterruptedFuzzReportsFailuresBehindASlowRun(t *testing.T) {
	inFolder(t, nil)
	ctx, interrupt := context.WithCancel(t.Context())
	f := fuzzFlags{strategy: fuzz.Timeouts, now: time.Now, options: slowFirstRun(t, ctx, interrupt)}
	f.workers.Value, f.out.Value, f.out.Given = 2, "r.jsonl", true
	got := running(ctx, func(ctx context.Context, s console.Streams) error { return fuzzWorlds(ctx, s, f) })
	require.Equal(t, console.ExitViolation, got.code, got.out+got.err)
	require.Contains(t, got.out, "cannot boot")
	require.Contains(t, got.out, "--resume adds them")
	require.Equal(t, console.ExitUnfinished, raftsim(t, "merge", "r.jsonl").code)
}

func TestInterruptedRunReportsFailuresBehindASlowRun(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": strings.Replace(calm, "duration: 1s", "duration: 100s", 1)})
	ctx, interrupt := context.WithCancel(t.Context())
	f := runFlags{options: slowFirstRun(t, ctx, interrupt)}
	f.workers.Value = 2
	got := running(ctx, func(ctx context.Context, s console.Streams) error { return run(ctx, s, []string{"x.yaml"}, f) })
	require.Equal(t, console.ExitViolation, got.code, got.out+got.err)
	require.Contains(t, got.out, "cannot boot")
}
