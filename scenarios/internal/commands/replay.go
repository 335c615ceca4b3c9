package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/scenarios"
	"raftsim/scenarios/script"
	"raftsim/sim"
)

// replayFlags are those of `raftsim replay`.
type replayFlags struct {
	seed    Optional[uint64]
	log     logFlag
	trace   bool
	step    bool
	at      Optional[time.Duration]
	event   Optional[uint64]
	json    bool
	history Optional[string]
	picture Optional[string]
	report  reportFlag
	odds    Optional[int]

	mutant mutantFlag
	// options are given to the run.
	options scenarios.Options
}

func replayCommand(s Streams) *cobra.Command {
	var f replayFlags
	f.options.Subject, f.options.Elsewhere = s.Subject, s.elsewhere
	cmd := &cobra.Command{
		Use:   "replay FILE [--seed N]",
		Short: "Play one run again and look into it",
		Long: `Play one run of a scenario again. If it fails, see what led there: the events that matter, and
no others.

The same file, seed and version of raftsim give the same run on any machine. --seed can be left
out if the file names only one seed. If the file expects a violation, the default is the first
seed that has it.

FILE may be a trace that --trace has printed, which begins with the scenario and the seed. The
run is compared with it, event by event.

--report writes a page for the browser: every node with its role, term and log, the messages
between them, what broke when, and what led to the failure. It needs no network, and runs that
pass have one, too. --open shows it at once.

--odds finds out when the failure became inevitable. At moments along the run the cluster goes
on with other random choices, N times each; the share of these futures that fail is printed, and
drawn in the report.

--history writes what the clients saw, for raftsim check. If that is what was wrong, --picture
draws it.`,
		Example: `  raftsim replay my.yaml --seed 173                      what went wrong, and what led to it
  raftsim replay my.yaml --seed 173 --open               see it in the browser
  raftsim replay my.yaml --seed 173 --log                what the nodes logged
  raftsim replay my.yaml --seed 173 --at 3.2s            the state of every node at that time
  raftsim replay my.yaml --seed 173 --step               one event after the other, by hand
  raftsim replay my.yaml --seed 173 --trace > trace.txt
  raftsim replay trace.txt                               the same run again`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("replay takes one scenario file, not %d", len(args))
			}
			return nil
		},
		ValidArgsFunction: CompleteOneFile,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.mutant.become(cmd.Context(), s); err != nil {
				return err
			}
			return replay(cmd.Context(), s, args[0], f)
		},
	}
	AddOptional(cmd, &f.seed, "seed", "seed", readSeed, "the seed of the run (default: that of the file, where it has one; see above)")
	f.log.add(cmd)
	cmd.Flags().BoolVar(&f.trace, "trace", false, "print every event and what caused it")
	cmd.Flags().BoolVar(&f.step, "step", false, "go through the events by hand, from the violation or the first one")
	AddOptional(cmd, &f.at, "at", "time", readTime, "stop at this virtual time and print every node's state")
	AddOptional(cmd, &f.event, "event", "id", readEvent, "stop after this event and print every node's state")
	cmd.Flags().BoolVar(&f.json, "json", false, "print the run as one JSON object, and nothing else")
	AddFile(cmd, &f.history, "history", "write what the clients saw to this file")
	AddFile(cmd, &f.picture, "picture", "write a page that draws why the history is wrong to this file")
	f.report.add(cmd)
	addOdds(cmd, &f.odds)
	f.mutant.add(cmd, s)
	addSubjectFlags(cmd, s)
	return cmd
}

func replay(ctx context.Context, s Streams, path string, f replayFlags) error {
	switch {
	case f.at.Given && f.event.Given:
		return errors.New("--at and --event both say where to stop; give one of them")
	case f.json && (f.log.wanted() || f.trace || f.at.Given || f.event.Given):
		return errors.New("--json prints one object and nothing else: it does not go with --log, --trace, --at and --event")
	case f.json && f.odds.Given:
		return errors.New("--json prints one object and nothing else: it does not go with --odds")
	case f.step && (f.odds.Given || f.json || f.log.wanted() || f.trace || f.at.Given || f.event.Given || f.history.Given || f.picture.Given || f.report.wanted()):
		return errors.New("--step shows one event after the other: it does not go with what prints or writes a whole run")
	}
	file, seed, err := oneRun(ctx, s, path, f.seed, &f.mutant, f.options, "which run is to be played again?")
	if err != nil {
		return err
	}
	f.options.Mutant = Mutated
	if f.options.Elsewhere != nil {
		if r := file.Run(seed, f.options); r.Fatal {
			return f.replayFatal(s, file, &r)
		}
		f.options.Elsewhere = nil
	}
	o := f.options
	if f.step {
		return step(s, file, seed, o)
	}
	log := logger{s: s, all: f.log.all}
	if f.log.wanted() {
		o.Log = log.line
	}
	if f.trace {
		s.Printf("%s", file.TraceHeadOf(seed, scenarios.Options{Mutant: f.mutant.argument, Subject: s.Subject}, Source()))
		o.Trace = func(e *sim.Event) { s.Printf("%s\n", scenarios.TraceLine(e)) }
	}
	played := func() {}
	if !f.log.wanted() && !f.trace {
		played = s.Busy(fmt.Sprintf("playing %s with seed %d", file.Scenario.Name, seed))
	}
	if f.at.Given || f.event.Given {
		// At 0 the nodes boot, so that is the first moment at which there is something to see.
		o.StopAt, o.StopAtEvent = f.at.Value, f.event.Value
		if f.at.Given {
			o.StopAt = max(o.StopAt, time.Nanosecond)
		}
		o.AtEnd = func(r *scenarios.Run) {
			played()
			s.Printf("at %v, after event %d\n", r.Now(), r.Event())
			for _, v := range r.Nodes() {
				s.Printf("%v\n", v)
			}
			if r.Now() < f.at.Value || uint64(r.Event()) < f.event.Value {
				s.Sayf("the run ended there, before it came to %s\n", f.where())
			}
		}
	}
	res := file.Run(seed, o)
	played()
	log.fold()
	again := file.Again(&res, f.options)
	if f.json {
		_ = s.PrintJSON(s.NewRecord(&res, f.mutant.replay(&res)))
	} else {
		if f.trace {
			s.Printf("%s\n", scenarios.TraceEnd(&res))
		}
		describe(s, &res)
		if explains := res.Property != "" && !f.log.wanted() && !f.trace && !f.at.Given && !f.event.Given; explains || f.report.wanted() {
			compare(again, file, seed)
		}
		if res.Property != "" && !f.log.wanted() && !f.trace && !f.at.Given && !f.event.Given {
			explain(s, again)
		}
		if f.odds.Given {
			tellOdds(s, again, f.odds.Value)
		}
	}
	if f.history.Given {
		err := writeFile(f.history.Value, func(w io.Writer) error { return checker.WriteHistory(w, res.History) })
		if err != nil {
			return err
		}
	}
	if f.picture.Given || res.Property == script.Linearizability {
		if err := drawHistory(s, f.picture.Value, res.Linearizability); err != nil {
			return err
		}
	}
	if err := f.report.write(s, again, &res, &f.mutant); err != nil {
		return err
	}
	return End(CodeFor(map[scenarios.Verdict]uint64{res.Verdict: 1}))
}

// replayFatal tells of a run that ends its process. Its log and trace can be had up to a moment before.
func (f *replayFlags) replayFatal(s Streams, file scenarios.File, r *scenarios.Result) error {
	if f.json {
		_ = s.PrintJSON(s.NewRecord(r, f.mutant.replay(r)))
		return Exit(ExitViolation)
	}
	describe(s, r)
	s.Printf("%s\n", indented(r.Stack))
	if !f.log.wanted() && !f.trace {
		return Exit(ExitViolation)
	}
	o := f.options
	if o.StopAt = r.At; r.At == 0 {
		s.Sayf("what follows ends with this process\n")
	}
	if f.log.wanted() {
		log := logger{s: s, all: f.log.all}
		defer log.fold()
		o.Log = log.line
	}
	if f.trace {
		o.Trace = func(e *sim.Event) { s.Printf("%s\n", scenarios.TraceLine(e)) }
	}
	file.Run(r.Seed, o)
	return Exit(ExitViolation)
}

// where is where the run was to be stopped.
func (f *replayFlags) where() string {
	if f.at.Given {
		return f.at.Value.String()
	}
	return fmt.Sprintf("event %d", f.event.Value)
}

// logLine tells lines of the scenario itself from those of nodes, which are printed as they were logged.
func logLine(id raft.NodeID, line string) string {
	if id == raft.None {
		return "scenario: " + line
	}
	return line
}

// clock writes virtual time so that columns stay in line.
func clock(t time.Duration) string { return fmt.Sprintf("%12.6fs", t.Seconds()) }

// describe tells a person how one run ended.
func describe(s Streams, r *scenarios.Result) {
	s.Printf("%s  seed %d  %s\n", r.Scenario, r.Seed, s.paint(verdictColor(r.Verdict), string(r.Verdict)))
	if r.Verdict != scenarios.Pass && r.Verdict != scenarios.Stopped {
		line := r.Line()
		if rest, ok := strings.CutPrefix(line, r.Property+": "); ok && r.Property != "" {
			line = s.paint(verdictColor(r.Verdict), r.Property) + ": " + rest
		}
		s.Printf("%s\n", line)
		if r.Stack != "" {
			s.Printf("%s\n", indented(r.Stack))
		}
	} else if r.Property != "" {
		s.Printf("as expected, %s\n", r.Line())
	}
	s.Printf("  %v of virtual time, %s, %s, %s, term %d\n",
		r.Virtual, Count(r.Events, "event"), Count(r.Commits, "commit"), Count(r.Elections, "election"), r.Term)
	s.Printf("  %s, %d with unknown outcome, fingerprint %016x\n", Count(r.Ops, "operation"), r.OpsUnknown, r.Fingerprint)
	early := 0
	for _, line := range r.NotExercised {
		if r.Verdict != scenarios.Pass && strings.HasSuffix(line, scenarios.NotComeTo) {
			early++
			continue
		}
		s.Printf("  not exercised: %s\n", line)
	}
	for _, line := range r.NotJudged {
		s.Printf("  not judged: %s\n", line)
	}
	if early > 0 {
		s.Printf("  it ended before %s of the timeline\n", EntriesOf(early))
	}
}

func verdictColor(v scenarios.Verdict) string {
	switch v {
	case scenarios.Pass, scenarios.Stopped:
		return green
	case scenarios.Inconclusive:
		return yellow
	}
	return red
}
