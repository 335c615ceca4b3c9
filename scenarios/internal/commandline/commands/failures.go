package commands

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/scenarios"
	"raftsim/scenarios/fuzz"
	"raftsim/scenarios/internal/engine/triage"
	"raftsim/scenarios/judge"
)

// knownFailure replaces the verdict of a known failure in tables and totals. It does not affect the exit code.
const knownFailure scenarios.Verdict = "known"

func addKnownFlag(cmd *cobra.Command, path *Optional[string]) {
	AddInputFile(cmd, path, "known", "count the failures listed in this YAML file, and fail only on others")
}

// failures groups the failed runs of run, fuzz and merge by cause, and separates known failures from new ones.
type failures struct {
	fuzz.Report
	known *triage.Known
	// listSeeds adds a few more failing seeds to each group's example.
	listSeeds bool
	// notes are printed below a group's example.
	notes map[*fuzz.Group][]string
}

// newFailures loads the known failures at path, which may be empty.
func newFailures(path string) (*failures, error) {
	known, err := triage.LoadKnown(path)
	if err != nil {
		return nil, err
	}
	all := &failures{known: known, notes: map[*fuzz.Group][]string{}}
	all.Known = func(f *fuzz.Failure) int {
		if e := known.Match(symptomOf(f)); e != nil {
			return slices.Index(known.Entries, e) + 1
		}
		return 0
	}
	return all, nil
}

func symptomOf(f *fuzz.Failure) triage.Symptom {
	return triage.Symptom{
		Verdict: scenarios.Verdict(f.Verdict), Check: f.Property, Site: f.Site, Line: f.Line,
		Scenario: f.Name, Faults: f.Faults, Reads: f.Reads, Code: f.Code, Fields: f.Fields,
	}
}

// newFailure describes a failed run, with commands that also work on other machines.
func newFailure(s Streams, p *fuzz.Played, m *mutantFlag) *fuzz.Failure {
	shrink := p.Result.Shrink()
	if shrink != "" {
		shrink = s.forOthers(m.with(shrink))
	}
	p.Subject = s.Subject
	return fuzz.NewFailure(p, s.forOthers(m.replay(&p.Result)), shrink)
}

// add records a failure. It reports whether the failure is known, and whether it is the first of its group.
func (all *failures) add(f *fuzz.Failure) (known, first bool) {
	groups := len(all.Groups)
	all.Add(f)
	return all.Known(f) != 0, len(all.Groups) > groups
}

// announce prints a failure at once, for commands whose final report may be hours away.
func announce(s Streams, f *fuzz.Failure) {
	replay := s.here(f.Replay)
	s.program = program{} // the command already names this program
	s.Sayf("%s\n  replay: %s\n", f.Line, replay)
}

// verdicts counts the runs of the report's totals by verdict.
func (all *failures) verdicts() map[scenarios.Verdict]uint64 {
	t := &all.Totals
	n := map[scenarios.Verdict]uint64{
		scenarios.Violation: t.Violations, scenarios.Error: t.Errors, scenarios.Inconclusive: t.Inconclusive,
		scenarios.Pass: t.Runs - t.Violations - t.Errors - t.Inconclusive,
	}
	for _, g := range all.Groups {
		if g.Known != 0 {
			n[scenarios.Verdict(g.Verdict)] -= g.Count
			n[knownFailure] += g.Count
		}
	}
	return n
}

// print prints one example of each new group, the entries that would accept them, and the known failures.
func (all *failures) print(s Streams) {
	var entries []string
	for i := range all.Groups {
		g := &all.Groups[i]
		if g.Known != 0 {
			continue
		}
		all.printGroup(s, g)
		if entry := symptomOf(&g.Failures[0]).Cause().Entry(); entry != "" {
			entries = append(entries, entry)
		}
	}
	if len(entries) > 0 {
		file := "a file and pass that to --known"
		if all.known != nil {
			file = all.known.Path
		}
		s.Printf("# To accept a failure as known, add its entry to %s:\n%s\n", file, strings.Join(entries, ""))
	}
	if all.known != nil {
		all.printKnown(s)
	}
}

func (all *failures) printGroup(s Streams, g *fuzz.Group) {
	example := &g.Failures[0]
	s.Printf("%s: %s\n", s.paint(verdictColor(scenarios.Verdict(g.Verdict)), g.Title()), Count(g.Count, "run"))
	s.Printf("  %s\n", strings.TrimPrefix(example.Line, g.Property+": "))
	if example.Stack != "" {
		s.Printf("%s\n", indented(indented(triage.ShortStack(example.Stack))))
	}
	s.Printf("  replay: %s\n", s.here(example.Replay))
	if example.Shrink != "" && g.Verdict == string(scenarios.Violation) {
		s.Printf("  shrink: %s\n", s.here(example.Shrink))
	}
	if g.Property == scenarios.ExpectedViolation {
		s.Printf("  the expected violation no longer shows with this seed; other seeds may show it\n")
		s.Printf("  search: %s\n", s.here(searchCommand(example.Replay)))
	}
	if all.listSeeds && g.Count > 1 {
		s.Printf("  other seeds: %s\n", otherSeeds(g))
	}
	if why := all.known.NearMiss(symptomOf(example)); why != "" {
		s.Printf("  not known: %s\n", why)
	}
	for _, note := range all.notes[g] {
		s.Printf("  %s\n", note)
	}
	s.Printf("\n")
}

func otherSeeds(g *fuzz.Group) string {
	var seeds []string
	for _, f := range g.Failures[1:] {
		seed := strconv.FormatUint(f.Seed, 10)
		if f.Name != g.Failures[0].Name {
			seed += " (" + f.Name + ")"
		}
		seeds = append(seeds, seed)
	}
	text := strings.Join(seeds, ", ")
	if more := g.Count - uint64(len(g.Failures)); more > 0 {
		text += fmt.Sprintf(" and %d more; --json lists all", more)
	}
	return text
}

// printKnown prints how often each entry matched, so that both a surge and a fixed bug are visible.
func (all *failures) printKnown(s Streams) {
	var unseen []string
	for i, e := range all.known.Entries {
		var count uint64
		var replay string
		for _, g := range all.Groups {
			if g.Known == i+1 {
				count += g.Count
				replay = g.Failures[0].Replay
			}
		}
		if count == 0 {
			unseen = append(unseen, strconv.Itoa(e.Line))
			continue
		}
		s.Printf("known (%s:%d), %s: %s: %s\n  replay: %s\n", all.known.Path, e.Line, Count(count, "run"),
			e.Check, e.Title(), s.here(replay))
	}
	if len(unseen) > 0 {
		s.Printf("known but not seen: %s:%s\n", all.known.Path, strings.Join(unseen, ", "))
	}
}

// writePage writes the HTML report of a failure if --reports asks for one. Each cause has its own quota.
func writePage(
	s Streams, reports *reportsFlag, file scenarios.File, r *scenarios.Result, o scenarios.Options, m *mutantFlag,
) error {
	if !reports.folder.Given || r.Property == judge.Determinism {
		return nil
	}
	return reports.write(s, file, r, fmt.Sprint(triage.SymptomOf(r).Cause()), o, m)
}

// excuseUnreached drops the unreached `sometimes` states of scenarios in which known failures ended runs early.
func (t *Table) excuseUnreached(s Streams, unreached []scenarios.Unreached) []scenarios.Unreached {
	var remaining []scenarios.Unreached
	for _, u := range unreached {
		if t.index[u.File.Path].verdicts[knownFailure] == 0 {
			remaining = append(remaining, u)
			continue
		}
		s.Printf("%s: not exercised: no seed reached %q, and known failures ended runs early\n", u.File.Path, u.State)
	}
	return remaining
}
