package commands

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/cmdline"
	"raftsim/raft"
	"raftsim/scenarios"
)

// caseTally collects the runs of a case or a rule.
type caseTally struct {
	*cases.Case
	// happened counts the passing runs in which the case took place, and missed is the reason of the first other one.
	happened uint64
	missed   *verdict.Unchecked
	// example is the first run with the most severe new failure.
	example *scenarios.Result
	// failures counts the runs with new failures, except those in an audit, which follows the case.
	failures codeCounts
	// known counts such runs with known failures.
	known uint64

	// For a rule, evidence is the sum of its own runs. breaches and knownBreaches count the runs of all scenarios.
	evidence                rule.Evidence
	breaches, knownBreaches codeCounts
}

func (c *caseTally) add(r *scenarios.Result) {
	for i := range r.Rules {
		c.evidence.Add(&r.Rules[i])
	}
	beforeAudit := func(one scenarios.Result) bool { return !inAudit(&one) }
	passed := r.Verdict == scenarios.Pass || !slices.ContainsFunc(r.Split(), beforeAudit)
	switch {
	case passed && r.Missed == nil:
		c.happened++
	case passed:
		c.missed = cmp.Or(c.missed, r.Missed)
	case r.Verdict == knownFailure:
		c.known++
	case triage.Failed(r) && r.Verdict != scenarios.Error:
		c.failures.add(cmp.Or(r.ID, r.Property, r.Detail), 1)
	}
	if triage.Failed(r) && (c.example == nil || triage.Severity(r.Verdict) > triage.Severity(c.example.Verdict)) {
		c.example = new(*r)
	}
}

// untested returns the reason why a row is a case that took place in none of its passing runs, or "".
func (r *row) untested() string {
	if c := r.basic; c != nil && c.happened == 0 && c.missed != nil {
		return c.missed.Reason
	}
	return ""
}

// whyInconclusive says why runs without a failure are no pass, or returns "". A table that has scenario files too
// passes by those.
func (t *Table) whyInconclusive() string {
	isCase := func(r *row) bool {
		return r.basic != nil && r.stage == nil && (r.basic.Rule == nil || t.onlyCases())
	}
	tested := func(r *row) bool { return isCase(r) && r.untested() == "" }
	switch {
	case t.leftOut():
		return overLimit
	case slices.ContainsFunc(t.rows, isCase) && !slices.ContainsFunc(t.rows, tested):
		return "no case was tested"
	case t.onlyCases() && slices.Contains(t.untestedAreas(), string(rule.Replication)):
		return "replication was not tested"
	}
	return ""
}

// printResults prints the table of scenarios or the lines of the cases, and then the lines of the rules.
func (t *Table) printResults(s Streams) {
	if t.onlyCases() {
		t.printCases(s)
	} else {
		t.Print(s)
	}
	if len(t.rules()) > 0 && !t.onlyCases() {
		s.Printf("\n")
	}
	printLines(s, slices.Concat(t.ruleLines(), t.otherLines(), t.stageLines()))
	printLegend(s, "", s.Subject.Capabilities().Cluster.Size)
}

// outcome returns the verdict of a case's row, its color and a clause that backs it.
func (r *row) outcome() (verdict, color, text string) {
	c := r.basic
	of := func(n uint64) string { return fmt.Sprintf("%d of %s", n, Count(r.runs, "run")) }
	switch {
	case r.runs == 0:
		return notRun, yellow, cmp.Or(r.notRun, "interrupted")
	case len(c.failures) > 0 || r.verdicts[scenarios.Error] > 0:
		v := c.example.Verdict
		verdict, text = string(v), c.failures.describe(of)
		if v == scenarios.Violation {
			verdict = ruleFailed
		}
		if v == scenarios.Error {
			text = of(r.verdicts[v]) + ": " + c.example.Detail
		} else if len(c.failures) == 0 { // the only violations were in audits
			v, verdict, text = scenarios.Error, string(scenarios.Error), of(r.verdicts[scenarios.Error])+" could not be run"
		}
		return verdict, verdictColor(v), text
	case c.known > 0:
		return "known", yellow, of(c.known) + " failed with a known cause"
	case r.untested() != "":
		return "not tested", yellow, r.untested()
	case r.limited:
		return "pass", green, fmt.Sprintf("%d of %s, up to the limit of system calls: %s",
			c.happened, Count(r.planned, "run"), c.Happened)
	}
	return "pass", green, of(c.happened) + ": " + c.Happened
}

// onlyCases reports whether every row is a case or a rule.
func (t *Table) onlyCases() bool {
	return !slices.ContainsFunc(t.rows, func(r *row) bool { return r.basic == nil })
}

// printCases prints one line for each of the five cases.
func (t *Table) printCases(s Streams) {
	var lines []resultLine
	for _, r := range t.rows {
		if r.basic.Rule == nil && r.stage == nil {
			lines = append(lines, r.line((*row).outcome))
		}
	}
	if len(lines) > 0 {
		if t.brevity >= mergeCases {
			lines = mergePassed(lines, "pass", "case")
		}
		printLines(s, shareLines(lines, "case"))
		s.Printf("\n")
	}
}

// untestedCase replaces the verdict of the passing runs of a case that never took place, in the totals.
const untestedCase scenarios.Verdict = "untested"

// outcomes counts the runs by verdict for the line of totals.
func (t *Table) outcomes() map[scenarios.Verdict]uint64 {
	n := maps.Clone(t.verdicts)
	for _, r := range t.rows {
		if r.untested() != "" {
			n[scenarios.Pass] -= r.verdicts[scenarios.Pass]
			n[untestedCase] += r.verdicts[scenarios.Pass]
		}
	}
	return n
}

// printNextSteps says how to look into a failed case, how to make a case take place, or else how to search further.
func (t *Table) printNextSteps(s Streams, m *mutantFlag) {
	var steps [][2]string
	failed := slices.IndexFunc(t.rows, func(r *row) bool { return r.basic != nil && r.basic.example != nil })
	if failed >= 0 {
		r, leading := t.rows[failed].basic.example, t.leadingBreach()
		if leading != nil {
			r = leading.example
		}
		steps = append(steps, [2]string{"see what happened", s.ForUser(m.replay(r).With("--open"))})
		if shrink := s.ForUser(m.shrink(r)); shrink != "" {
			steps = append(steps, [2]string{"reduce it", shrink})
		}
		if leading != nil {
			if check := s.ForUser(m.retest(r, t.rateOf(leading))); check != "" {
				steps = append(steps, [2]string{"check a fix", check})
			}
		}
	}
	for _, r := range t.rows {
		if r.untested() != "" && r.basic.example == nil && r.basic.Rule == nil && r.basic.Name != "" {
			more := m.with(cmdline.Command{Verb: "run", Scenario: r.basic.Path(), Seeds: cmdline.FirstSeeds(20)})
			step := s.inProse(r.basic.missed.Remedy)
			if step == "" && t.verdicts[scenarios.Violation] == 0 { // otherwise the failure may be why
				step = s.ForUser(more)
			}
			if step != "" {
				steps = append(steps, [2]string{"test " + r.basic.Title, step})
			}
		}
	}
	steps = append(steps, t.ruleSteps(s, m, steps)...)
	if t.leftOut() {
		all := m.with(cmdline.Command{Verb: "run", Seeds: cmdline.Seed(1)})
		steps = append(steps, [2]string{"run without the limit", s.ForUser(all)})
	}
	if slices.ContainsFunc(t.rows, func(r *row) bool { return r.runs == 0 && r.notRun == faultFreeFailed }) {
		rest := m.with(cmdline.Command{Verb: "run", Scenario: cases.RuleGroup, Seeds: cmdline.Seed(1)})
		steps = append(steps, [2]string{"test the rules anyway", s.ForUser(rest)})
	}
	if failed < 0 {
		fuzz := m.with(cmdline.Command{Verb: "fuzz"}.With("--time", "5m"))
		steps = append(steps, [2]string{"try random faults", s.ForUser(fuzz)})
	}
	var labels []string
	for _, step := range steps {
		labels = append(labels, step[0]+":")
	}
	s.Printf("\nnext:\n")
	for i, step := range steps {
		s.SayVerbatimf("  %s %s\n", ToTheLeft(labels)(labels[i]), step[1])
	}
}

// printLegend relates the first nodes to their services, if the subject names any.
func printLegend(s Streams, indent string, count int) {
	var nodes []raft.NodeID
	for id := range raft.NodeID(count) {
		nodes = append(nodes, id+1)
	}
	cluster := s.Subject.Capabilities().Cluster
	if legend := cluster.Legend(nodes); legend != "" {
		s.Printf("%s%s\n", indent, legend)
	}
}

// expandCases replaces the names of the groups of cases and rules by their members, unless a file has that name.
func expandCases(paths []string) (expanded []string) {
	for _, path := range paths {
		switch name := strings.TrimSuffix(path, "/"); {
		case name == cases.Group && !exists(path):
			expanded = append(expanded, cases.Paths()...)
		case name == cases.RuleGroup && !exists(path):
			expanded = append(expanded, cases.RulePaths()...)
		default:
			expanded = append(expanded, path)
		}
	}
	return expanded
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
