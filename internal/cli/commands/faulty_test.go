package commands

import (
	"context"
	"sync/atomic"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/replay"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
)

// booting makes options that put another process under test: what wrap makes of a shipped replica.
func booting(wrap func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error)) scenarios.Options {
	return scenarios.Options{Boot: wrap}
}

// panics is a replica that panics when its election timer fires.
type panics struct{ nodeenv.Process }

func (p panics) Timer(t nodeenv.TimerID) {
	if t == nodeenv.TimerElection {
		panic("out of patience")
	}
	p.Process.Timer(t)
}

func panicking() scenarios.Options {
	return booting(func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		return panics{p}, err
	})
}

// liar is an Env that answers clients with values that nobody wrote.
type liar struct{ nodeenv.Env }

func (l liar) Answer(client nodeenv.ClientID, r *nodeenv.Response) {
	if r.Result.Value != "" {
		r.Result.Value += " or so"
	}
	l.Env.Answer(client, r)
}

func lying() scenarios.Options {
	return booting(func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		return replica.New(o)(id, liar{env})
	})
}

// fickle boots a cluster of three that draws once more in every run but the first.
func fickle() scenarios.Options {
	var boots atomic.Int32
	return booting(func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if boots.Add(1) > 3 {
			env.Draw("election-timeout", 2)
		}
		return replica.New(o)(id, env)
	})
}

// runs makes `raftsim run` with flags that a command line cannot give.
func runs(f runFlags, paths ...string) func(context.Context, console.Streams) error {
	return func(ctx context.Context, s console.Streams) error { return run(ctx, s, paths, f) }
}

// replays makes `raftsim replay` of seed 1 likewise.
func replays(o scenarios.Options, args ...string) func(context.Context, console.Streams) error {
	return func(ctx context.Context, s console.Streams) error {
		cmd := replay.Command(s, o)
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs(append(args, "--seed", "1"))
		return cmd.ExecuteContext(ctx)
	}
}
