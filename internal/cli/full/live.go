//go:build !mutated

package full

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/live"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/cli/option"
	"raftsim/internal/cli/render"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/clihelp"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// liveFlags are those of `raftsim live`.
type liveFlags struct {
	seeds   option.SeedFlags
	json    bool
	compose bool
	slow    option.Optional[int]
	raftd   option.Optional[string]
	keep    option.Optional[string]
}

func liveCommand(s console.Streams) *cobra.Command {
	var f liveFlags
	cmd := &cobra.Command{
		Use:   "live FILE",
		Short: "Run a scenario against real raftd processes or containers",
		Long: `Run a scenario against real nodes: raftd processes on this machine, or containers with --compose.

The scenario runs in real time, with real crashes, pauses, timeouts and membership changes. Messages
between nodes pass through raftsim, which delays, drops, duplicates and partitions them. A scenario
with faults that cannot be injected into real nodes, such as clock or disk faults, is rejected.

raftsim checks the client history, and every invariant except refinement after every event.

Runs are not reproducible: the seed controls the network and the clients, but not the operating
system's scheduler. A run that misses a deadline on a busy machine is inconclusive; --slow 3 triples
all durations. By default, only the scenario's first seed is run.

raftsim uses the raftd next to its own executable, or builds one in a checkout, or else searches
PATH. A failing run leaves the node logs, the event log and the client history in a directory; --keep
names that directory and keeps passing runs too. --compose needs Docker Compose and the image that
"make image" builds.`,
		Example: `  raftsim live leader-failure
  raftsim live my.yaml --seeds 1..5 --keep out
  raftsim live late-joiner --compose`,
		Args:              option.OneArgument(true, "live takes one scenario file"),
		ValidArgsFunction: load.CompleteOneFile,
		RunE:              func(cmd *cobra.Command, args []string) error { return playLive(cmd.Context(), s, args[0], f) },
	}
	f.seeds.Add(cmd)
	cmd.Flags().Lookup("seeds").Usage = "run these seeds, such as 1..5 or 3,9 (default: the scenario's first)"
	cmd.Flags().BoolVar(&f.compose, "compose", false, "run the nodes in containers")
	option.AddOptional(cmd, &f.slow, "slow", "n", option.ReadCount(mostSlow),
		"multiply all durations by n, for a slow or busy machine")
	option.AddInputFile(cmd, &f.raftd, "raftd", "path of the raftd executable")
	f.keep.Kind, f.keep.Read = "dir", func(text string) (string, error) {
		if text == "" {
			return "", errors.New("want a directory name")
		}
		return text, nil
	}
	cmd.Flags().Var(&f.keep, "keep", "keep the nodes' data and logs of every run in this directory")
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON object per run instead of the table")
	return cmd
}

// mostSlow bounds --slow.
const mostSlow = 1000

func playLive(ctx context.Context, s console.Streams, path string, f liveFlags) error {
	if f.compose && f.raftd.Given {
		return errors.New("--raftd cannot be combined with --compose: containers use the raftd in their image")
	}
	if f.raftd.Given {
		if _, err := exec.LookPath(f.raftd.Value); err != nil {
			return fmt.Errorf("--raftd %s: no such program", clihelp.Quoted(f.raftd.Value))
		}
	}
	file, err := load.One(s, path)
	if err != nil {
		return err
	}
	seeds, err := f.seeds.Pick(script.Seeds{{First: file.Scenario.Seeds[0].First, Last: file.Scenario.Seeds[0].First}})
	if err != nil {
		return err
	}
	for seed := range seeds.All() {
		if err := live.Check(file, seed); err != nil {
			return sayRefused(s, file, err)
		}
	}
	dir, err := f.folder()
	if err != nil {
		return err
	}
	kept := f.keep.Given
	defer func() {
		if !kept {
			os.RemoveAll(dir)
		}
	}()
	o := live.Options{Raftd: f.raftd.Value, Compose: f.compose, Slow: f.slow.Value}
	if !f.compose && !f.raftd.Given {
		built := s.Busy("building raftd")
		o.Raftd, err = live.FindRaftd(ctx, dir)
		built()
		if err != nil {
			return err
		}
	}
	t := render.NewTable([]scenarios.File{file})
	t.CountGoals(nil)
	done := 0
	interrupted := false
	for seed := range seeds.All() {
		o.Dir = filepath.Join(dir, fmt.Sprintf("seed-%d", seed))
		played := s.Busy(fmt.Sprintf("running %s with real nodes, seed %d", file.Scenario.Name, seed))
		r, err := live.Play(ctx, file, seed, o)
		played()
		if interrupted = ctx.Err() != nil && (err != nil || r.Interrupted); interrupted {
			break
		}
		if err != nil {
			kept = true
			return fmt.Errorf("%w\n  logs and events: %s", err, o.Dir)
		}
		t.Add(&r.Result)
		done++
		if f.json && s.PrintJSON(newLiveRecord(s, &r, f.again(&r.Result))) != nil {
			break // nobody hears what more runs have to say
		}
		if faults := render.FaultList(r.Faults); faults != "" {
			s.Sayf("seed %d: faults that took effect: %s\n", seed, faults)
		}
		switch {
		case r.Verdict != scenarios.Pass:
			kept = true
			s.ForReport(f.json).SayVerbatimf("%s\n  again: %s\n  logs and events: %s\n",
				r.Line(), s.ForUser(f.again(&r.Result)), o.Dir)
		case !f.keep.Given:
			os.RemoveAll(o.Dir)
		}
	}
	s = s.ForReport(f.json)
	if !f.json {
		t.Print(s)
		render.PrintAvailability(s, "", &t.Account().Availability)
	}
	t.PrintMetGoals(s)
	for _, short := range t.Shortfalls() {
		s.Printf("%s\n", short.Line)
	}
	t.PrintUntold(s)
	s.Sayf("%v with real nodes (raftsim run checks them): %s\n", obligation.NotShown, strings.Join(live.Unwatched(), ", "))
	if interrupted {
		s.Sayf("interrupted after %d of %s\n", done, phrase.Count(seeds.Len(), "run"))
	}
	decision := t.Decide(obligation.Completed(obligation.Command, !interrupted))
	render.PrintUndecided(s, file.Scenario.Name, t.Account())
	render.PrintUnmet(s, decision)
	return console.End(console.ExitOf(decision))
}

// folder is where the runs keep what they have.
func (f *liveFlags) folder() (string, error) {
	if !f.keep.Given {
		return os.MkdirTemp("", "raftsim-live-")
	}
	if names, err := os.ReadDir(f.keep.Value); err == nil && len(names) > 0 {
		return "", fmt.Errorf("--keep %s: directory is not empty", clihelp.Quoted(f.keep.Value))
	}
	return f.keep.Value, os.MkdirAll(f.keep.Value, 0o777)
}

// again returns the command that injects the same faults. With real nodes, that is not the same run.
func (f *liveFlags) again(r *scenarios.Result) cmdline.Command {
	c := verdict.ReplayCommand(r)
	c.Verb, c.Failure = "live", ""
	if f.compose {
		c = c.With("--compose")
	}
	if f.slow.Given {
		c = c.With("--slow", fmt.Sprint(f.slow.Value))
	}
	return c
}

// sayRefused prints why a scenario cannot be played with real nodes.
func sayRefused(s console.Streams, file scenarios.File, err error) error {
	s.Sayf("%v\n%s: %s cannot run with real nodes; use raftsim run to simulate it\n", err, s.Called(), file.Path)
	return console.Exit(console.ExitUsage)
}

// newLiveRecord is the record of a run with real nodes, which has no fingerprint.
func newLiveRecord(s console.Streams, r *live.Result, again cmdline.Command) render.Record {
	out := render.NewRecord(s, &r.Result, again)
	out.Fingerprint = ""
	return out
}
