package replay

import (
	"context"

	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/cli/console"
	explainer "raftsim/internal/explain"
	"raftsim/internal/explain/gotrace"
	"raftsim/internal/util/goprobe"
	"raftsim/scenarios"
)

// inProcess reports whether the subject is Go code in this program.
func inProcess(s console.Streams) bool {
	return s.SubjectFlags == "" && rebuild.Applies(s.Subject)
}

// probeByDefault gives source lines to the replay of an unexpected failure of an in-process subject, and reports
// whether it did. Nothing is built until they are asked for. mutant is the value of --mutant.
func probeByDefault(
	ctx context.Context, s console.Streams, again *scenarios.Replay, r *scenarios.Result, mutant string,
) bool {
	wanted := inProcess(s) && s.IsProcess && r.Verdict != scenarios.Pass && rebuild.Worthwhile(r)
	if wanted {
		useProbes(ctx, s, again, mutant)
	}
	return wanted
}

func useProbes(ctx context.Context, s console.Streams, again *scenarios.Replay, mutant string) {
	explainer.UseProbes(again.Replay, func(q gotrace.Request) (*goprobe.Program, *gotrace.Trace, error) {
		defer s.Busy("compiling with probes for source lines (slow once per edit; Ctrl-C skips it)")()
		target, err := targetOf(s, mutant)
		if err != nil {
			return nil, nil, err
		}
		return target.Trace(ctx, q)
	})
}

// targetOf returns the smallest program that runs an in-process subject.
func targetOf(s console.Streams, mutant string) (rebuild.Target, error) {
	if s.Subject != nil || s.Extension.RaftSource == nil {
		return rebuild.Self(s.Subject), nil
	}
	dir, edits, err := s.Extension.RaftSource(mutant)
	return rebuild.BuiltIn(dir, edits), err
}
