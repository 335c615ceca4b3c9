package commands

import (
	"context"
	"errors"
	"os"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/util/activity"
	"raftsim/internal/util/cmdline"
)

// nameInterruptedRun makes an interrupt print the replay command of the oldest run in progress. The command's context
// ends only afterwards, because the run would otherwise be gone.
func nameInterruptedRun(s console.Streams, cmd *cobra.Command) {
	signaled := cmd.Context()
	if s.Activity == nil || signaled.Err() != nil || cmd.Name() == "replay" || cmd.Name() == "shrink" {
		return // the user has named the run of those two
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(signaled))
	cmd.SetContext(ctx)
	mutant := ""
	if flag := cmd.Flag("mutant"); flag != nil {
		mutant = flag.Value.String()
	}
	context.AfterFunc(signaled, func() {
		defer cancel()
		run, running := activity.Oldest(s.Activity)
		if !running {
			return
		}
		s.ClearStatus()
		replay, err := replayOf(run, mutant)
		if err != nil {
			s.Sayf("cannot save the scenario in progress, %s with seed %d: %v\n", run.Path, run.Seed, err)
			return
		}
		s.SayVerbatimf("run in progress: %s\n", s.ForUser(replay))
	})
}

// replayOf returns the command that replays a run. It saves a scenario that has no name to a temporary file.
func replayOf(run activity.Run, mutant string) (cmdline.Command, error) {
	replay := cmdline.Command{Verb: "replay", Scenario: run.Path, Seeds: cmdline.Seed(run.Seed)}
	if mutant != "" {
		replay = replay.With("--mutant", mutant)
	}
	if run.Text == nil {
		return replay, nil
	}
	file, err := os.CreateTemp("", "raftsim-interrupted-*.yaml")
	if err != nil {
		return replay, err
	}
	replay.Scenario = file.Name()
	_, err = file.Write(run.Text())
	return replay, errors.Join(err, file.Close())
}
