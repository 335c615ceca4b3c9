package render

import (
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/cmdline"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// printResults prints the table of scenarios or the lines of the cases, and then the lines of the rules.
func (t *Table) printResults(s console.Streams) {
	lines := slices.Concat(t.ruleLines(), t.OtherLines(), t.stageLines())
	switch {
	case !t.OnlyCases():
		t.Print(s)
		if len(t.Rules()) > 0 {
			s.Printf("\n")
		}
	case len(t.caseLines()) > 0:
		PrintLines(s, t.caseLines())
		s.Printf("\n")
	}
	PrintLines(s, lines)
	printLegend(s, "", s.Subject.Capabilities().Cluster.Size)
}

// caseLines returns the lines of the five cases.
func (t *Table) caseLines() []assess.Line {
	var lines []assess.Line
	for _, r := range t.Rows {
		if r.Case.Rule == nil && r.Stage() == "" {
			lines = append(lines, r.Line())
		}
	}
	return shareLines(lines, "case")
}

// printNextSteps says how to look into a failed case, how to make a case take place, or else how to search further.
func (t *Table) printNextSteps(s console.Streams, m *mutant.Flag) {
	var steps [][2]string
	failed := slices.IndexFunc(t.Rows, func(r *assess.Row) bool { return r.Example != nil })
	if failed >= 0 {
		r, leading := t.Rows[failed].Example, t.Leading()
		if leading != nil {
			r = leading.Example
		}
		steps = append(steps, [2]string{"see what happened", s.ForUser(m.Replay(r).With("--open"))})
		if shrink := s.ForUser(m.Shrink(r)); shrink != "" {
			steps = append(steps, [2]string{"reduce it", shrink})
		}
		if leading != nil {
			rate := retest.Rate{Failed: leading.Runs, Runs: t.RunsOf(leading)}
			check := m.Retest(r, rate)
			if t.remembered {
				check = cmdline.Command{Verb: check.Verb}
			}
			if check.Verb != "" {
				steps = append(steps, [2]string{"check a fix", s.ForUser(check)})
			}
		}
	}
	if t.unread != nil && t.unread.Remedy != "" {
		steps = append(steps, [2]string{"test more", s.InProse(t.unread.Remedy)})
	}
	replicates := !slices.Contains(t.Unimplemented, capability.PartReplication) // otherwise no setting or seed helps
	for _, r := range t.Rows {
		if replicates && r.Untested() != "" && r.Example == nil && r.Case.Basic() {
			more := m.With(cmdline.Command{Verb: "run", Scenario: r.File.Path, Seeds: cmdline.FirstSeeds(20)})
			step := s.InProse(r.Missed.Remedy)
			if step == "" && t.Verdicts[scenarios.Violation] == 0 { // otherwise the failure may be why
				step = s.ForUser(more)
			}
			if step != "" {
				steps = append(steps, [2]string{"test " + r.Case.Title, step})
			}
		}
	}
	steps = append(steps, t.ruleSteps(s, m, steps)...)
	if t.Skips(assess.OverLimit) {
		all := m.With(cmdline.Command{Verb: "run", Seeds: cmdline.Seed(1)})
		steps = append(steps, [2]string{"run without the limit", s.ForUser(all)})
	}
	if t.Skips(assess.FaultFreeFailed) {
		rest := m.With(cmdline.Command{Verb: "run", Scenario: cases.RuleGroup, Seeds: cmdline.Seed(1)})
		steps = append(steps, [2]string{"test the rules anyway", s.ForUser(rest)})
	}
	if failed < 0 {
		fuzz := m.With(cmdline.Command{Verb: "fuzz"}.With("--time", "5m"))
		steps = append(steps, [2]string{"try random faults", s.ForUser(fuzz)})
	}
	if t.Skips(assess.FailedAgain) {
		steps = append(steps, [2]string{"test the rest anyway", "add --fresh"})
	}
	var labels []string
	for _, step := range steps {
		labels = append(labels, step[0]+":")
	}
	s.Printf("\nnext:\n")
	for i, step := range steps {
		first, block, _ := strings.Cut(step[1], "\n")
		s.SayVerbatimf("  %s %s\n", ToTheLeft(labels)(labels[i]), first)
		for line := range strings.Lines(block) { // it is to be pasted, so it keeps its own indentation
			s.SayVerbatimf("%s\n", strings.TrimSuffix(line, "\n"))
		}
	}
}

// printLegend relates the first nodes to their services, if the subject names any.
func printLegend(s console.Streams, indent string, count int) {
	var nodes []raftdef.NodeID
	for id := range raftdef.NodeID(count) {
		nodes = append(nodes, id+1)
	}
	cluster := s.Subject.Capabilities().Cluster
	if legend := cluster.Legend(nodes); legend != "" {
		s.Printf("%s%s\n", indent, legend)
	}
}
