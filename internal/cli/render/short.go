package render

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file prints the default result of `raftsim run`. A pass says what was tested and what was not, and a failure
// what to fix. The verdict is the last line, and no sentence is cut off.

// maxTested bounds the tests that are named, and maxFaults the kinds of faults.
const maxTested, maxFaults = 12, 8

func (r *Runner) printShort(s console.Streams, interrupted bool, d obligation.Decision) {
	t, account := r.table, r.table.Account()
	bugs := t.Bugs()
	next := r.printBugs(s, bugs)
	for _, u := range t.Unreached() {
		PrintFinding(s, console.Red, u.File.Path+": "+triage.Unreached(u))
		s.Printf("\n")
	}
	var items bytes.Buffer
	list := s.Into(&items)
	clean := len(bugs) == 0 && d.Outcome != obligation.Violation && r.campaign.Summary.Runs > 0
	if clean {
		r.printTested(list)
		printAssertions(list, &t.Assertions)
	}
	r.printKnown(list)
	PrintWarnings(list, r.f.Mutant, account)
	printNotices(list, account, d)
	if clean && !interrupted {
		PrintGaps(list, r.f.Mutant, r.gaps, d, "--details")
	}
	if d.Outcome == obligation.Pass && r.campaign.Default {
		PrintCommand(list, "test more", s.ForUser(r.f.Mutant.With(cmdline.Command{Verb: "fuzz"}.With("--time", "5m"))))
	}
	if next.run != "" {
		PrintItem(list, "found by", next.run)
	}
	if next.command.Verb != "" {
		PrintCommand(list, next.label, s.ForUser(next.command))
	}
	if items.Len() > 0 {
		s.Printf("%s\n", items.String())
	}
	r.printVerdict(s, bugs, interrupted, d)
}

// printNotices prints the warnings without a code, and the required tests that did not take place.
func printNotices(s console.Streams, a *triage.Account, d obligation.Decision) {
	for _, line := range slices.Sorted(maps.Keys(a.Warned)) {
		PrintItem(s, "warning", line)
	}
	for _, line := range describeUnmet(d) {
		printWithBlock(s, "required", line)
	}
}

func (r *Runner) printTested(s console.Streams) {
	names := r.campaign.Tested()
	if len(names) == 0 {
		return
	}
	if len(names) > maxTested {
		names = []string{phrase.Count(len(names), "scenario")}
	}
	text := phrase.And(names)
	if faults := r.campaign.Summary.Faults; !r.table.OnlyCases() { // the user has chosen them
		text += "; " + describeFaults(faults, maxFaults)
	}
	PrintItem(s, "tested", builtInPrefix(s)+text)
	var held []string
	if properties := assess.Properties(r.table.Account()); properties != nil {
		held = append(held, "checked "+phrase.And(properties))
	}
	machine := r.table.Account().MachineSummary()
	if n := r.table.Linearizable(); n > 1 && machine != "" {
		held = append(held, phrase.Grouped(n)+" operations are linearizable")
	} else if n > 1 {
		held = append(held, phrase.Grouped(n)+" reads and writes are linearizable")
	}
	if held != nil {
		PrintItem(s, "", strings.Join(held, "; "))
	}
	if machine != "" {
		PrintItem(s, "", machine)
	}
}

// builtInPrefix keeps a user who has forgotten to select a Raft from taking the result for that of their own.
func builtInPrefix(s console.Streams) string {
	if s.Subject == nil {
		return "the built-in Raft: "
	}
	return ""
}

// printKnown names the accepted failures and warnings that occurred.
func (r *Runner) printKnown(s console.Streams) {
	var names []string
	for _, f := range r.table.Causes() {
		if f.Known != nil {
			names = append(names, nameOf(f.Example)+" in "+phrase.Count(f.Runs, "run"))
		}
	}
	for _, w := range r.failed.warnings {
		if w.Entry != 0 {
			names = append(names, w.ID+" in "+phrase.Count(w.Runs, "run"))
		}
	}
	if names != nil {
		PrintItem(s, "known", strings.Join(names, ", "))
	}
}

// printWithBlock prints prose whose further lines are to be pasted, and so keep their own indentation.
func printWithBlock(s console.Streams, label, text string) {
	first, block, _ := strings.Cut(text, "\n")
	PrintItem(s, label, first)
	if block != "" {
		s.Printf("%s\n", strings.TrimSuffix(block, "\n"))
	}
}

func firstFew(names []string) string {
	if len(names) > maxNamed {
		return phrase.First(names, maxNamed-1)
	}
	return phrase.And(names)
}

const notWorking = ": no failure, but the cluster did not work"

func (r *Runner) printVerdict(s console.Streams, bugs []assess.Bug, interrupted bool, d obligation.Decision) {
	t, word, why := r.table, verdictWord(s, d.Outcome), ""
	var untested []string
	for _, area := range t.UntestedAreas() {
		untested = append(untested, assess.TopicOf(area))
	}
	switch {
	case len(bugs) > 0 && (bugs[0].Run.Verdict == scenarios.Violation || d.Outcome != obligation.Violation):
		why = ": " + nameOf(bugs[0].Run)
		if t.Skips(assess.FailedAgain) {
			why += " fails again"
		}
		if len(bugs) > 1 {
			why += " and " + phrase.Count(len(bugs)-1, "other failure")
		}
	case d.Outcome == obligation.Violation:
		why = ": " + phrase.Count(len(t.Unreached()), "expected state") + " never occurred"
	case interrupted || d.Outcome == obligation.Empty:
		why = ": no failure so far"
	case d.Outcome != obligation.Pass:
		why = ": no failure, but a required test did not take place"
	case t.NotWorking() != "":
		word, why = s.Paint(console.Yellow, "INCOMPLETE"), notWorking
	case t.unread != nil:
		word, why = s.Paint(console.Yellow, "INCOMPLETE"), ": no failure, but "+assess.NoReads
	case len(untested) > 0:
		word, why = s.Paint(console.Yellow, "INCOMPLETE"), ": no failure, but no test of "+phrase.And(untested)
	case t.ruleCount.TooFew():
		word, why = s.Paint(console.Yellow, "INCOMPLETE"), ": no failure, but "+assess.TooFewRules
	case t.Verdicts[assess.KnownFailure] > 0:
		why = ", apart from known failures"
	}
	rest := "--details has the rest"
	if t.remembered && s.Subject.Capabilities().Has(capability.Costly) { // --details would repeat the runs
		rest = "run --last has the rest"
	}
	took := r.progress.Took(interrupted)
	if !interrupted && slices.ContainsFunc(t.Rows, (*assess.Row).EndedByFailure) {
		took = "stopped after " + phrase.Count(r.campaign.Summary.Runs, "run")
	}
	if t.ruleCount.Applicable > 0 && len(bugs) == 0 {
		took = t.ruleCount.String() + "; " + took
	}
	s.Printf("%s%s%s (%s; %s)\n", word, withWarnings(countWarnings(t.Account())), why, took, rest)
}
