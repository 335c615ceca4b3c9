//go:build !mutated

package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/scenarios"
	"raftsim/scenarios/internal/commands"
	"raftsim/scenarios/live"
	"raftsim/scenarios/script"
)

// liveFlags are those of `raftsim live`.
type liveFlags struct {
	seeds   commands.SeedFlags
	json    bool
	compose bool
	slow    commands.Optional[int]
	raftd   commands.Optional[string]
	keep    commands.Optional[string]
}

func liveCommand(s commands.Streams) *cobra.Command {
	var f liveFlags
	cmd := &cobra.Command{
		Use:   "live FILE",
		Short: "Play a scenario with real nodes: processes or containers",
		Long: `Play a scenario with real nodes: processes of raftd on this machine, or containers with
--compose.

A second of the scenario takes a second. Crashes, pauses, timeouts and changes of members are
real. What the nodes send each other goes through raftsim, which delays, loses, repeats and cuts
messages as the file says. What cannot be done to real nodes, such as a wrong clock or a failing
disk, is refused before anything starts.

What the clients saw is checked, and so is every invariant but refinement, after every event.

No two runs are alike: the seed decides what the network and the clients do, and not when a
machine gets to its work. A run that was too slow on a busy machine is inconclusive; --slow 3
gives everything three times as long. Without --seed and --seeds the file's first seed is
played.

raftd is looked for beside raftsim, then built if this is a checkout, then looked for in PATH. A
run that fails leaves the nodes' logs, all that happened in order, and what the clients saw in a
folder; --keep names that folder, and keeps those of every run. Containers need the image that
make image builds, and Docker with docker-compose or docker compose.`,
		Example: `  raftsim live leader-failure
  raftsim live my.yaml --seeds 1..5 --keep out
  raftsim live late-joiner --compose`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("live takes one scenario file, not %d", len(args))
			}
			return nil
		},
		ValidArgsFunction: commands.CompleteOneFile,
		RunE:              func(cmd *cobra.Command, args []string) error { return playLive(cmd.Context(), s, args[0], f) },
	}
	f.seeds.Add(cmd)
	cmd.Flags().Lookup("seeds").Usage = "several seeds: 1..5, or 3,9 (default: the first of the file's)"
	cmd.Flags().BoolVar(&f.compose, "compose", false, "have the nodes be containers")
	commands.AddOptional(cmd, &f.slow, "slow", "n", commands.ReadCount(mostSlow), "stretch all times n-fold, for a machine that is slow or busy")
	commands.AddFile(cmd, &f.raftd, "raftd", "the program of a node")
	f.keep.Kind, f.keep.Read = "folder", func(text string) (string, error) {
		if text == "" {
			return "", errors.New("want the name of a folder")
		}
		return text, nil
	}
	cmd.Flags().Var(&f.keep, "keep", "keep the nodes' data and logs of every run in this folder")
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON object a run, and no table")
	return cmd
}

// mostSlow bounds --slow.
const mostSlow = 1000

func playLive(ctx context.Context, s commands.Streams, path string, f liveFlags) error {
	if f.compose && f.raftd.Given {
		return errors.New("--raftd is for processes; containers have the raftd of their image: give one of --compose and --raftd")
	}
	if f.raftd.Given {
		if _, err := exec.LookPath(f.raftd.Value); err != nil {
			return fmt.Errorf("--raftd %s: there is no such program", commands.Quoted(f.raftd.Value))
		}
	}
	file, err := commands.LoadOne(s, path)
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
	t := commands.NewTable([]scenarios.File{file})
	done := 0
	verdicts := make(map[scenarios.Verdict]uint64)
	interrupted := false
	for seed := range seeds.All() {
		o.Dir = filepath.Join(dir, fmt.Sprintf("seed-%d", seed))
		played := s.Busy(fmt.Sprintf("playing %s with real nodes, seed %d", file.Scenario.Name, seed))
		r, err := live.Play(ctx, file, seed, o)
		played()
		if interrupted = ctx.Err() != nil && (err != nil || r.Interrupted); interrupted {
			break
		}
		if err != nil {
			kept = true
			return fmt.Errorf("%w\n  what there is to be seen of it: %s", err, o.Dir)
		}
		verdicts[r.Verdict]++
		t.Add(&r.Result)
		done++
		if f.json && s.PrintJSON(newLiveRecord(s, &r, f.again(&r.Result))) != nil {
			break // nobody hears what more runs have to say
		}
		if faults := commands.FaultList(r.Faults); faults != "" {
			s.Sayf("seed %d: faults that took effect: %s\n", seed, faults)
		}
		switch {
		case r.Verdict != scenarios.Pass:
			kept = true
			s.ForReport(f.json).Sayf("%s\n  again: %s\n  logs and events: %s\n", r.Line(), f.again(&r.Result), o.Dir)
		case !f.keep.Given:
			os.RemoveAll(o.Dir)
		}
	}
	s = s.ForReport(f.json)
	if !f.json {
		t.Print(s)
	}
	t.PrintUntold(s)
	s.Sayf("not judged of real nodes: %s\n", strings.Join(live.Unwatched(), ", "))
	code := commands.CodeFor(verdicts)
	if interrupted {
		s.Sayf("interrupted after %d of %s\n", done, commands.Count(seeds.Len(), "run"))
		if code == commands.ExitPass || code == commands.ExitNothingRan {
			code = commands.ExitInconclusive
		}
	}
	return commands.End(code)
}

// folder is where the runs keep what they have.
func (f *liveFlags) folder() (string, error) {
	if !f.keep.Given {
		return os.MkdirTemp("", "raftsim-live-")
	}
	if names, err := os.ReadDir(f.keep.Value); err == nil && len(names) > 0 {
		return "", fmt.Errorf("--keep %s: there is something in that folder; give a new one", commands.Quoted(f.keep.Value))
	}
	return f.keep.Value, os.MkdirAll(f.keep.Value, 0o777)
}

// again is the command that plays a run of the same draws, which is not the same run.
func (f *liveFlags) again(r *scenarios.Result) string {
	command := strings.Replace(r.Replay(), "raftsim replay", "raftsim live", 1)
	if f.compose {
		command += " --compose"
	}
	if f.slow.Given {
		command += fmt.Sprintf(" --slow %d", f.slow.Value)
	}
	return command
}

// sayRefused prints why a scenario cannot be played with real nodes.
func sayRefused(s commands.Streams, file scenarios.File, err error) error {
	s.Sayf("%v\n%s: %s cannot be played with real nodes; raftsim run plays it\n", err, s.Called(), file.Path)
	return commands.Exit(commands.ExitUsage)
}

// newLiveRecord is the record of a run with real nodes, which has no fingerprint.
func newLiveRecord(s commands.Streams, r *live.Result, again string) commands.Record {
	out := s.NewRecord(&r.Result, again)
	out.Fingerprint = ""
	return out
}
