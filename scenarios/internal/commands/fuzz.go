package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/scenarios"
	"raftsim/scenarios/fuzz"
	"raftsim/scenarios/script"
)

// fuzzFlags are those of `raftsim fuzz`.
type fuzzFlags struct {
	strategy string
	from     Optional[uint64]
	time     Optional[time.Duration]
	count    Optional[int]
	first    bool
	print    bool
	shard    Optional[fuzz.Shard]
	total    Optional[int]
	out      Optional[string]
	resume   Optional[string]
	workers  Optional[int]
	nodes    Optional[int]
	corpus   Optional[string]
	states   bool
	coverage bool
	json     bool
	junit    Optional[string]
	mutant   mutantFlag
	reports  reportsFlag
	// options are given to every run.
	options scenarios.Options
	now     func() time.Time
}

// mostFuzzNodes bounds --nodes.
const mostFuzzNodes = 9

// mostFuzzed bounds --count.
const mostFuzzed = 1_000_000_000

func fuzzCommand(s Streams) *cobra.Command {
	f := fuzzFlags{now: time.Now}
	f.options.Subject, f.options.Elsewhere = s.Subject, s.elsewhere
	cmd := &cobra.Command{
		Use:   "fuzz",
		Short: "Look for failures in random clusters",
		Long: `Look for failures in random clusters that nobody wrote a scenario for.

Each seed draws a world: the cluster, its network and clients, and what breaks when. It ends
with --time, --count or --first, or with Ctrl-C. Failures are grouped by the property that broke
and the roles of the nodes concerned. The run with the fewest events comes first, and each has
the commands that replay and shrink it.

--strategy says how worlds are made. swarm leaves some kinds of faults out of each, so that rare
combinations get their turn. priority plays calm worlds with a few forced delays. guided varies
worlds that reached something new, and writes those that fail to files, in --corpus or here.

--out writes results to a file as they come, one JSON object a line. After an interruption
--resume goes on where the file ends.

--shard 2/8 plays the second of eight parts, so that each machine can play one. Without it,
Kubernetes, Bazel, GitLab and other systems say which part this is. raftsim merge makes one
report of all parts.`,
		Example: `  raftsim fuzz --time 10m                      for ten minutes
  raftsim fuzz --count 10000 --first           until the first failure
  raftsim fuzz --seed 173 --print              one of these worlds, as a scenario to edit
  raftsim fuzz --time 8h --resume night.jsonl  a night, which may be interrupted`,
		Args: wantNone,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.mutant.become(cmd.Context(), s); err != nil {
				return err
			}
			return fuzzWorlds(cmd.Context(), s, f)
		},
	}
	cmd.Flags().StringVar(&f.strategy, "strategy", fuzz.Swarm, "how worlds are made: "+strings.Join(fuzz.Strategies(), ", "))
	_ = cmd.RegisterFlagCompletionFunc("strategy", cobra.FixedCompletions(fuzz.Strategies(), cobra.ShellCompDirectiveNoFileComp))
	AddOptional(cmd, &f.from, "seed", "seed", readSeed, "the first seed (default 1)")
	AddOptional(cmd, &f.time, "time", "time", readTime, "end after this time, such as 20s or 8h")
	AddOptional(cmd, &f.count, "count", "n", ReadCount(mostFuzzed), "end after so many worlds; with --shard, of this part")
	cmd.Flags().BoolVar(&f.first, "first", false, "end with the first violation")
	cmd.Flags().BoolVar(&f.print, "print", false, "print the scenario of --seed and play nothing")
	AddOptional(cmd, &f.shard, "shard", "k/n", fuzz.ParseShard, "play this part of the worlds, such as 2/8")
	AddOptional(cmd, &f.total, "shard-total", "n", ReadCount(mostFuzzed), "of how many parts, where the environment says only which")
	AddFile(cmd, &f.out, "out", "write results to this new file")
	AddFile(cmd, &f.resume, "resume", "go on with this file of results; it is begun when it is not there")
	AddOptional(cmd, &f.nodes, "nodes", "n", ReadCount(mostFuzzNodes), "have worlds begin with so many nodes (swarm and guided)")
	AddFile(cmd, &f.corpus, "corpus", "keep what guided goes on from in this folder, and go on from what is there")
	cmd.Flags().BoolVar(&f.states, "states", false, "count the abstract states that are reached (guided always does)")
	cmd.Flags().BoolVar(&f.coverage, "coverage", false, "list which faults never struck during an election, a transfer, a snapshot and so on")
	AddOptional(cmd, &f.workers, "workers", "n", ReadCount(mostWorkers), "how many worlds at once (default: one for each processor)")
	AddFile(cmd, &f.junit, "junit", "write a summary in JUnit's format to this file")
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON object for each world that did not pass, and no report")
	f.mutant.add(cmd, s)
	f.reports.add(cmd)
	addSubjectFlags(cmd, s)
	return cmd
}

func fuzzWorlds(ctx context.Context, s Streams, f fuzzFlags) error {
	o := fuzz.Options{Strategy: f.strategy, From: 1, Count: uint64(f.count.Value), Workers: f.workers.Value, Run: f.options,
		Nodes: f.nodes.Value, Corpus: f.corpus.Value, States: f.states}
	if f.from.Given {
		o.From = f.from.Value
	}
	if err := fuzz.Check(f.strategy); err != nil {
		return err
	}
	switch guided := f.strategy == fuzz.Guided; {
	case f.print && !f.from.Given:
		return errors.New("--print prints the scenario of one seed; give --seed")
	case f.corpus.Given && !guided:
		return errors.New("--corpus is what --strategy guided goes on from; it does not go with others")
	case f.resume.Given && guided && !f.corpus.Given:
		return errors.New("guided goes on from what it has kept: --resume needs --corpus")
	case f.nodes.Given && f.strategy == fuzz.Priority:
		return errors.New("--nodes goes with swarm and guided")
	case f.print:
		return printWorld(s, &f)
	}
	if f.out.Given && f.resume.Given {
		return errors.New("--out begins a file and --resume goes on with one; give one of them")
	}
	by, err := f.findShard(&o)
	if err != nil {
		return err
	}
	log, err := f.open(&o)
	if err != nil {
		return err
	}
	asked := ctx // to stop; to run out of time is not
	if f.time.Given {
		var enough context.CancelFunc
		ctx, enough = context.WithTimeout(ctx, f.time.Value)
		defer enough()
	}
	if o.Shard.Total > 1 {
		s.Sayf("shard %v of the worlds, as %s says\n", o.Shard, by)
	}
	h := &hunted{f: &f, log: log, begun: f.now(), before: log.Totals(), totals: log.Totals(), met: meetings{}}
	if h.before.Runs > 0 {
		s.Sayf("%s has %s; the hunt goes on after them\n", f.resume.Value, Count(h.before.Runs, "world"))
	}
	h.Pulse = s.Pulse(h.text)
	defer h.Stop()
	h.next = h.begun.Add(fuzz.FlushEvery)
	err = fuzz.Run(ctx, o, h.each)
	if err != nil && log.Totals().Runs == h.before.Runs {
		return errors.Join(err, log.Close())
	}
	return cmp.Or(err, h.end(asked.Err() != nil && !h.found && (o.Count == 0 || log.Totals().Next < o.Count)))
}

// findShard finds out which part of the worlds is played here, and returns who says so.
func (f *fuzzFlags) findShard(o *fuzz.Options) (by string, err error) {
	if f.shard.Given && f.total.Given {
		return "", errors.New("--shard says of how many it is one; it does not go with --shard-total")
	}
	if o.Shard, by = f.shard.Value, "--shard"; !f.shard.Given {
		if o.Shard, by, err = fuzz.FindShard(os.Getenv, uint64(f.total.Value)); err != nil {
			return "", err
		}
	}
	return by, fuzz.Acknowledge(os.Getenv)
}

// printWorld prints the scenario of a seed.
func printWorld(s Streams, f *fuzzFlags) error {
	world, err := fuzz.World(f.strategy, f.from.Value, f.nodes.Value)
	if err != nil {
		return err
	}
	s.Printf("%s", script.Format(world))
	return nil
}

// open opens the file of results, if there is to be one, and has the hunt go on after what is in it.
func (f *fuzzFlags) open(o *fuzz.Options) (*fuzz.Log, error) {
	h := fuzz.Header{
		Format: fuzz.Format, Strategy: o.Strategy, From: o.From, Shard: o.Shard.String(), Mutant: f.mutant.argument,
		Nodes: o.Nodes, Subject: subjectName(f.options.Subject), Source: Source(),
	}
	switch {
	case f.resume.Given:
		log, err := fuzz.Resume(f.resume.Value, h)
		if err != nil {
			return nil, err
		}
		o.Start = log.Totals().Next
		return log, nil
	case f.out.Given:
		return fuzz.Create(f.out.Value, h)
	}
	return fuzz.Discard(h), nil
}

// hunted takes in what was played.
type hunted struct {
	f      *fuzzFlags
	log    *fuzz.Log
	report fuzz.Report
	begun  time.Time
	next   time.Time
	before fuzz.Totals
	*Pulse
	// totals are those shown.
	totals fuzz.Totals
	err    error
	// found says that the first violation was found and is enough.
	found bool
	// states is how many abstract states were reached, full that there may be more.
	states uint64
	full   bool
	met    meetings
	// faults add up what was done to the clusters.
	faults []scenarios.Fault
}

// each takes in a world, and says whether the hunt goes on.
func (h *hunted) each(p *fuzz.Played) bool {
	replay := h.f.mutant.replay(&p.Result)
	shrink := strings.Replace(replay, "raftsim replay ", "raftsim shrink ", 1)
	h.met.add(p.Result.Meetings)
	h.faults = scenarios.AddFaults(h.faults, p.Result.Faults)
	failure, err := h.log.Add(p, h.s.forOthers(replay), h.s.forOthers(shrink))
	h.Update(func() { h.totals, h.states, h.full = h.log.Totals(), p.States, p.Full })
	if failure != nil {
		if p.Scenario != nil {
			if h.err = h.write(p); h.err != nil {
				return false
			}
		}
		kinds := len(h.report.Groups)
		h.report.Add(failure)
		if len(h.report.Groups) > kinds && !h.f.json && !h.f.first && h.f.now().Sub(h.begun) >= plainEvery {
			// The report comes at the end, and that may be tomorrow.
			h.Aside(func() { h.s.Sayf("%s\n  replay: %s\n", failure.Line, failure.Replay) })
		}
		if h.err = h.show(&p.Result); h.err != nil {
			return false
		}
		if h.f.json {
			var unheard error
			if h.Aside(func() { unheard = h.s.PrintJSON(h.s.NewRecord(&p.Result, replay)) }); unheard != nil {
				return false // nobody hears what more there is to say
			}
		}
		if h.f.first && p.Result.Verdict == scenarios.Violation {
			h.found = true
			return false
		}
	}
	if now := h.f.now(); !now.Before(h.next) || failure != nil && err == nil {
		err = h.log.Flush()
		if !now.Before(h.next) {
			h.next = now.Add(fuzz.FlushEvery)
		}
	}
	h.err = err
	return err == nil
}

// write leaves a world that no seed stands for as a file.
func (h *hunted) write(p *fuzz.Played) error {
	return writeFile(p.Result.File, func(w io.Writer) error { _, err := w.Write(script.Format(p.Scenario)); return err })
}

// show writes the page of a world that failed, if pages are wanted.
func (h *hunted) show(r *scenarios.Result) (err error) {
	if !h.f.reports.folder.Given {
		return nil
	}
	file, err := scenarios.Load(r.File)
	if err == nil {
		h.Aside(func() { err = h.f.reports.write(h.s, file, r, r.Property, h.f.options, &h.f.mutant) })
	}
	return err
}

// reached says how many abstract states were reached, where they are counted.
func (h *hunted) reached() string {
	switch {
	case h.states == 0:
		return ""
	case h.full:
		return fmt.Sprintf(", %d abstract states or more", h.states)
	}
	return fmt.Sprintf(", %d abstract states", h.states)
}

// text says in a line how far the hunt is.
func (h *hunted) text() string {
	done := h.totals.Runs - h.before.Runs
	return fmt.Sprintf("fuzz %s: %s, %s%s, %.0f worlds/s", h.f.strategy, Count(h.totals.Runs, "world"), Count(h.totals.Violations, "violation"),
		h.reached(), float64(done)/max(h.f.now().Sub(h.begun).Seconds(), 1e-9))
}

// end closes the file and says what was found. A hunt that ran into its time has ended as it was to.
func (h *hunted) end(interrupted bool) error {
	h.Stop()
	h.report.Totals = h.log.Totals()
	how := fuzz.Done
	if interrupted {
		how = fuzz.Interrupted
	}
	unwritten := errors.Join(h.err, h.log.End(how))
	if h.f.junit.Given {
		unwritten = errors.Join(unwritten, writeJUnit(h.f.junit.Value, h.s, "fuzz "+h.f.strategy, &h.report))
	}
	if !h.f.json {
		tellGroups(h.s, &h.report)
	}
	verb := ""
	if interrupted {
		verb = "interrupted after "
	}
	t := &h.report.Totals
	h.s.Sayf("%s%s in %.1fs, %s%s\n", verb, Count(t.Runs, "world"), h.f.now().Sub(h.begun).Seconds(), totals(h.s, t), h.reached())
	if t.Runs > h.before.Runs {
		h.s.Sayf("%s\n", whatWentWrong(h.faults))
	}
	if h.f.coverage || h.f.strategy == fuzz.Swarm && h.totals.Runs-h.before.Runs >= runsToMiss {
		h.met.print(h.s, h.f.coverage)
	}
	if unwritten != nil {
		return fmt.Errorf("results cannot be written: %w", unwritten)
	}
	return End(codeForHunt(t, interrupted))
}

// codeForHunt is codeForTotals for one that may have more to play. Whoever plays parts on many machines has it go on, unless it failed.
func codeForHunt(t *fuzz.Totals, unfinished bool) Exit {
	code := codeForTotals(t)
	if unfinished && code != ExitViolation && code != ExitUsage {
		return ExitUnfinished
	}
	return code
}

// totals says in how much of the clusters' time what became of a hunt's worlds.
func totals(s Streams, t *fuzz.Totals) string {
	return fmt.Sprintf("%s of cluster time: %s", roughly(time.Duration(t.VirtualS*float64(time.Second))), verdicts(s, verdictsOf(t), t.Runs))
}

// codeForTotals is the exit code of a hunt: the worst of what became of its worlds, as for a sweep. So 0 says that every world
// passed, and one whose history could not be settled, which is rare, makes it 3.
func codeForTotals(t *fuzz.Totals) Exit {
	return CodeFor(verdictsOf(t))
}

func verdictsOf(t *fuzz.Totals) map[scenarios.Verdict]uint64 {
	return map[scenarios.Verdict]uint64{
		scenarios.Violation: t.Violations, scenarios.Error: t.Errors, scenarios.Inconclusive: t.Inconclusive,
		scenarios.Pass: t.Runs - t.Violations - t.Errors - t.Inconclusive,
	}
}

// tellGroups prints the failures, those of one kind together.
func tellGroups(s Streams, r *fuzz.Report) {
	for i := range r.Groups {
		g := &r.Groups[i]
		color := red
		if g.Verdict == string(scenarios.Inconclusive) {
			color = yellow
		}
		s.Printf("%s: %s\n", s.paint(color, g.Title()), Count(g.Count, "world"))
		for k := range g.Failures {
			f := &g.Failures[k]
			s.Printf("  %s\n    replay: %s\n", f.Line, s.here(f.Replay))
			if f.Verdict == string(scenarios.Violation) {
				s.Printf("    shrink: %s\n", s.here(f.Shrink))
			}
		}
	}
}
