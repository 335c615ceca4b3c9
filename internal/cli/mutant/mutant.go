// Package mutant implements --mutant. It replaces the process by a build with the mutant, adds the flag to printed
// commands, and lets that build consult the unmutated one.
package mutant

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"syscall"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// Built is the name of the mutant that this raftsim is, set by the linker where one is built; "" in every other.
var Built string

// unmutatedVariable gives a mutant the path of the raftsim that built it. It equals mutants.SoundVariable.
const unmutatedVariable = "RAFTSIM_SOUND"

// Flag is --mutant, which run and replay take.
type Flag struct {
	argument string
	// inFile says that the scenario names the mutant itself, so that commands need not.
	inFile bool
}

// Add declares the flag, if the subject has mutants.
func (f *Flag) Add(cmd *cobra.Command, s console.Streams) {
	if !s.Subject.Capabilities().Has(capability.Mutants) {
		return
	}
	cmd.Flags().StringVar(&f.argument, "mutant", "",
		"run a deliberately broken Raft: a mutant's `name` or file (needs Go and the source)")
	if complete := s.Extension.CompleteMutants; complete != nil {
		_ = cmd.RegisterFlagCompletionFunc("mutant", complete)
	}
}

// Become turns this process into the raftsim with the fault in, unless it is that or none is wanted. It returns
// only then, or with an error. Nothing may have been printed to stdout before.
func (f *Flag) Become(ctx context.Context, s console.Streams) error {
	if f.argument == "" {
		f.argument = Built
		return nil
	}
	if Built != "" {
		if name := script.MutantName(f.argument); name != Built {
			return fmt.Errorf("this raftsim was built with mutant %s; use an unmutated one for %s", Built, name)
		}
		return nil
	}
	if !s.Subject.Capabilities().Has(capability.Mutants) {
		return fmt.Errorf("mutant %s applies to the built-in Raft, but this program tests %v", f.argument, s.Subject)
	}
	if runtime.GOOS == "windows" { // where no process can become another
		return fmt.Errorf("cannot run mutant %s on Windows; use WSL or a container", f.argument)
	}
	if s.Extension.BuildMutant == nil {
		return fmt.Errorf("this program cannot build mutant %s; use the raftsim command", f.argument)
	}
	raftsim, err := s.Extension.BuildMutant(ctx, s, f.argument)
	if err != nil {
		return err
	}
	me, err := os.Executable()
	if err != nil {
		return err
	}
	env := append(s.Environ(), unmutatedVariable+"="+me)
	if err := syscall.Exec(raftsim, os.Args, env); err != nil {
		return fmt.Errorf("cannot run mutant %s: %w", f.argument, err)
	}
	return nil
}

// AsFilesSay is become for the mutant that the files are for, if they are for one. What a flag says has to be the same.
func (f *Flag) AsFilesSay(ctx context.Context, s console.Streams, files []scenarios.File) error {
	want := ""
	for i, file := range files {
		m := file.Scenario.Mutant
		if i > 0 && m != want {
			return fmt.Errorf("%s is for %s, but %s is for %s; run them separately",
				files[0].Path, coreOf(want), file.Path, coreOf(m))
		}
		want = m
	}
	if want == "" {
		return nil
	}
	if f.argument != "" && script.MutantName(f.argument) != script.MutantName(want) {
		return fmt.Errorf("%s is for %s, not %s", files[0].Path, coreOf(want), coreOf(f.argument))
	}
	f.inFile = true
	if Built != "" {
		return nil
	}
	f.argument = want
	return f.Become(ctx, s)
}

// AsTraceSays is [Flag.AsFilesSay] for a trace. It also refuses the trace of another subject.
func (f *Flag) AsTraceSays(ctx context.Context, s console.Streams, t *scenarios.Trace) error {
	if f.argument != "" && script.MutantName(f.argument) != script.MutantName(t.Mutant) {
		return fmt.Errorf("%s is a trace of %s, not of %s", t.File.Path, coreOf(t.Mutant), coreOf(f.argument))
	}
	if err := s.CheckSubject(t.File.Path, t.Subject); err != nil {
		return err
	}
	f.inFile = true
	if f.argument == "" && t.Mutant != "" {
		f.argument = t.Mutant
		return f.Become(ctx, s)
	}
	return nil
}

// Argument returns the name or file of the mutant, or "".
func (f *Flag) Argument() string { return f.argument }

func coreOf(mutant string) string {
	if mutant == "" {
		return "the unmutated core"
	}
	return "mutant " + mutant
}

// Replay returns the command that replays a run with the mutant in which it was found.
func (f *Flag) Replay(r *scenarios.Result) cmdline.Command {
	return f.With(verdict.ReplayCommand(r))
}

// Shrink returns the command that shrinks a run with that mutant, or no command if there is nothing to shrink.
func (f *Flag) Shrink(r *scenarios.Result) cmdline.Command {
	return f.With(verdict.ShrinkCommand(r))
}

// With adds the mutant to a command.
func (f *Flag) With(c cmdline.Command) cmdline.Command {
	if f.argument == "" || f.inFile {
		return c
	}
	return c.With("--mutant", f.argument)
}

// Retest returns the command that checks a fix of a run's failure, which occurred at a rate in its scenario.
func (f *Flag) Retest(r *scenarios.Result, rate retest.Rate) cmdline.Command {
	if r.Verdict != scenarios.Violation || r.Property == scenarios.ExpectedViolation || !rate.Known() {
		return cmdline.Command{}
	}
	id := (&retest.Finding{Check: r.Property, Code: r.Code}).ID()
	name := verdict.ReplayCommand(r).Scenario
	c := cmdline.Command{Verb: "retest", Scenario: name, Seeds: cmdline.Seed(r.Seed), Failure: id}
	if rate.Measured().Known() {
		c = c.With("--failed", rate.String())
	}
	if situations := retest.FormatSituations(r); situations != "" {
		c = c.With("--situations", situations)
	}
	return f.With(c)
}
