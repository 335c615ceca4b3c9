package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/signature"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file prints the failures of a short result: each bug once, with Raft's rule and the next commands.

// maxBugs bounds the bugs that are described.
const maxBugs = 3

// nextStep is a command with its label.
type nextStep struct {
	label   string
	command cmdline.Command
}

// printBugs prints the first bugs, and names the others. If there is only one, it returns its commands instead of
// printing them.
func (r *Runner) printBugs(s console.Streams, bugs []assess.Bug) (next []nextStep) {
	for i := range bugs[:min(len(bugs), maxBugs)] {
		steps := r.printBug(s, &bugs[i], i == 0)
		if len(bugs) == 1 {
			next = steps
		} else {
			if i == 0 && !slices.ContainsFunc(bugs[1:], func(b assess.Bug) bool { return b.Runs >= bugs[0].Runs }) {
				printBelow(s, "Fix this first: it is the most frequent failure.")
			}
			for _, step := range steps {
				s.Printf("  %s: %s\n", step.label, s.ForUser(step.command))
			}
		}
		s.Printf("\n")
	}
	if len(bugs) > maxBugs {
		var names []string
		for _, bug := range bugs[maxBugs:] {
			names = lists.AppendNew(names, nameOf(bug.Run))
		}
		PrintFinding(s, console.Red, phrase.Count(len(bugs)-maxBugs, "more failure")+": "+firstFew(names))
		s.Printf("\n")
	}
	return next
}

func (r *Runner) printBug(s console.Streams, bug *assess.Bug, first bool) []nextStep {
	run, m := bug.Run, r.f.Mutant
	g := r.failed.GroupOf(newFailure(s, &fuzz.Played{Result: *run}, m))
	explained, located := false, first && r.campaign.EndsAtPanic(run)
	if first && !located && r.f.Explain != nil && verdict.ShrinkCommand(run).Verb != "" && r.ctx.Err() == nil {
		explained, located = r.f.Explain(r.s, r.table.FileOf(run), run)
	}
	if !explained {
		r.describeBug(s, bug, g)
	}
	if steps := run.Fields.Steps; steps != "" {
		s.Printf("  steps that fail without Raft, for suite.Steps:\n%s\n", phrase.Indented(phrase.Indented(steps)))
	}
	r.failed.suggestKills(s, g)
	r.failed.printNotes(s, g, "  ")
	r.failed.printHowToAccept(s, &run.Fields, r.failed.entriesFor(g))
	if run.Property == scenarios.ExpectedViolation {
		return []nextStep{{"try seeds", cmdline.SearchCommand(m.Replay(run))}}
	}
	next := []nextStep{{"replay", m.Replay(run)}}
	if !located {
		return next
	}
	check := m.Retest(run, retest.Rate{Failed: bug.Sources[0].Runs, Runs: r.table.RunsOf(bug.Sources[0])})
	if r.table.remembered {
		check = cmdline.Command{Verb: check.Verb}
	}
	return append(next, nextStep{afterFix, check})
}

// printHowToAccept says how to make a bug known, if it is a library's or if the user has a known file.
func (all *Failures) printHowToAccept(s console.Streams, fields *failure.Fields, entries []string) {
	if fields.LibraryBug != "" {
		printBelow(s, "This bug is in the Raft library, not in your code ("+all.libraryHint()+").")
	} else if entry := strings.Join(entries, ""); all.hasFile() && entry != "" {
		s.Printf("  to accept it, add to %s:\n%s", all.Accepted.Path, entry)
	}
}

const afterFix = "after a fix"

// describeBug prints what is known of a bug without repeating its run.
func (r *Runner) describeBug(s console.Streams, bug *assess.Bug, g *fuzz.Group) {
	run, statement, lost := bug.Run, assess.Statement(bug.Run), ""
	if len(bug.LostFiles) > 0 {
		statement, lost = bug.Rule, describeLostFiles(bug.LostFiles)
	}
	PrintFinding(s, console.VerdictColor(run.Verdict), words.Rounded(run.Detail), words.Sentence(statement), lost)
	printBelow(s, narrative.UncaughtException(run.Property, &run.Fields))
	PrintOrigin(s, run)
	printBelow(s, r.failed.advice(s, g)...)
	printBelow(s, r.occurrences(bug))
}

// PrintOrigin prints the stack of a panic, and the services of the nodes that a failure names.
func PrintOrigin(s console.Streams, run *scenarios.Result) {
	if run.Stack != "" {
		s.Printf("%s\n", phrase.Indented(phrase.Indented(signature.ShortStack(run.Stack))))
	}
	cluster := s.Subject.Capabilities().Cluster
	printBelow(s, cluster.Legend(run.Fields.Named()))
}

// occurrences says under which codes, how often and in which scenarios a bug has shown.
func (r *Runner) occurrences(bug *assess.Bug) string {
	var codes, effects, names []string
	var count uint64
	for _, f := range bug.Sources {
		if !slices.ContainsFunc(bug.Causes(), f.Same) {
			effects = lists.AppendNew(effects, nameOf(f.Example))
			continue
		}
		codes, names = lists.AppendNew(codes, nameOf(f.Example)), lists.AppendNew(names, r.table.Row(f.File.Path).Name)
		count += f.Runs
	}
	runs := phrase.Count(count, "run")
	if total := r.table.Row(bug.Run.File).Runs; len(names) == 1 && count <= total {
		runs = fmt.Sprintf("%d of %s", count, phrase.Count(total, "run"))
	}
	text := fmt.Sprintf("%s in %s of %s", firstFew(codes), runs, firstFew(names))
	if effects != nil {
		text += "; it also shows as " + firstFew(effects)
	}
	return text
}

// nameOf names a failure as `raftsim docs` and --failure accept it. An error has no such name.
func nameOf(run *scenarios.Result) string {
	return cmp.Or((&retest.Finding{Check: run.Property, Code: run.Code}).ID(), "an error")
}

// failureClause returns the part of the last line that names a failure, or "" for an error, which its verdict names.
func failureClause(check, code string) string {
	if id := (&retest.Finding{Check: check, Code: code}).ID(); id != "" {
		return ": " + id
	}
	return ""
}
