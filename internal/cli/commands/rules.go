package commands

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

const (
	// ruleFailed is the outcome of a rule that a run has broken.
	ruleFailed = "FAIL"
	// notRun is the outcome of a row without runs.
	notRun = "not run"
)

// codeCounts counts runs by their failure, in the order of first occurrence.
type codeCounts []codeCount

type codeCount struct {
	id   string
	runs uint64
}

func (c *codeCounts) add(id string, runs uint64) {
	i := slices.IndexFunc(*c, func(one codeCount) bool { return one.id == id })
	if i < 0 {
		i, *c = len(*c), append(*c, codeCount{id: id})
	}
	(*c)[i].runs += runs
}

// describe lists the failures, each with its count as format writes it.
func (c codeCounts) describe(format func(runs uint64) string) string {
	var parts []string
	for _, one := range c {
		parts = append(parts, format(one.runs)+": "+one.id)
	}
	return strings.Join(parts, "; ")
}

// testedRule returns the rule that a result's scenario tests, or nil.
func testedRule(r *scenarios.Result) *rule.Rule {
	if len(r.Rules) == 0 {
		return nil
	}
	return rule.Named(r.Rules[len(r.Rules)-1].Rule)
}

// brokenRule returns the rule that a run's failure breaks, or nil.
func brokenRule(r *scenarios.Result) *rule.Rule {
	if r.Property == "" || r.Verdict != scenarios.Violation && r.Verdict != knownFailure {
		return nil
	}
	tested := testedRule(r)
	aboutReads := tested != nil && (tested.Name == rule.FreshReads || tested.Area == rule.StateMachine)
	listed := tested != nil && slices.Contains(tested.Symptoms, r.Property+"/"+r.Code)
	if r.Property == script.Linearizability && r.WritesAccounted && !aboutReads && !listed {
		tested = nil // no write was lost, so the wrong read is not a symptom of that rule
	}
	hadSnapshot := r.SnapshotsSent > 0 || r.States.Has(script.StateSnapshotInstalled)
	if tested != nil && tested.Name == rule.Snapshots && !hadSnapshot {
		tested = nil // the test did not get as far as a snapshot
	}
	return rule.BrokenBy(r.Property, r.Code, &r.Fields, tested)
}

// rules returns the rows of the rules, except those of later stages that have not run.
func (t *Table) rules() []*row {
	return slices.DeleteFunc(slices.Clone(t.rows), func(r *row) bool {
		return r.basic == nil || r.basic.Rule == nil || r.stage != nil && r.runs == 0
	})
}

// ruleOutcome returns the outcome of a rule's row, its color and a clause that backs it.
func (r *row) ruleOutcome() (outcome, color, text string) {
	c := r.basic
	switch {
	case len(c.breaches) > 0:
		return ruleFailed, red, c.breaches.describe(countRuns)
	case len(c.knownBreaches) > 0:
		return "known", yellow, c.knownBreaches.describe(countRuns)
	case r.runs == 0:
		return notRun, yellow, cmp.Or(r.notRun, "interrupted")
	case c.evidence.Outcome() == rule.Held:
		return rule.Held, green, describeEvidence(&c.evidence)
	case c.evidence.Outcome() == rule.Partly && c.example != nil && c.example.Verdict == scenarios.Violation:
		met, required := c.evidence.Progress()
		return rule.Partly, yellow, fmt.Sprintf("%d of %d situations; a run failed with %s", met, required, c.example.ID)
	case c.evidence.Outcome() == rule.Partly:
		return rule.Partly, yellow, describeEvidence(&c.evidence)
	case c.example != nil && c.example.Verdict == scenarios.Error:
		return rule.NotProvoked, yellow, "the run ended with an error"
	case c.example != nil && c.evidence.Reason == "":
		return rule.NotProvoked, yellow, "the run failed first with " + cmp.Or(c.example.ID, c.example.Property)
	case r.verdicts[knownFailure] > 0 && c.evidence.Reason == "":
		return rule.NotProvoked, yellow, "a known failure came first"
	}
	return c.evidence.Outcome(), yellow, c.evidence.String()
}

// describeEvidence returns the text of a rule that no run has broken.
func describeEvidence(e *rule.Evidence) string {
	states, sites := uint64(e.Count(rule.DiskStates)), uint64(e.Count(rule.CrashSites))
	if states == 0 {
		return e.String()
	}
	return fmt.Sprintf("%s at %s, in %s", Count(states, "disk state"), Count(sites, "site"), e)
}

// tested reports whether any matching rule has held, at least in part, or failed.
func (t *Table) tested(match func(*rule.Rule) bool) bool {
	return slices.ContainsFunc(t.rules(), func(r *row) bool {
		outcome, _, _ := r.ruleOutcome()
		return match(r.basic.Rule) && slices.Contains([]string{rule.Held, rule.Partly, ruleFailed, "known"}, outcome)
	})
}

// untestedAreas names the parts of Raft that a run of all rules has not tested.
func (t *Table) untestedAreas() (areas []string) {
	if len(t.rules()) < len(cases.Rules()) {
		return nil
	}
	if !t.tested((*rule.Rule).TestsReplication) {
		areas = append(areas, string(rule.Replication))
	}
	if !t.tested(func(r *rule.Rule) bool { return r.Area == rule.Durability }) {
		areas = append(areas, string(rule.Durability))
	}
	return areas
}

// rulesSummary says how many rules held.
func (t *Table) rulesSummary() string {
	counts := map[string]uint64{}
	for _, r := range t.rules() {
		outcome, _, _ := r.ruleOutcome()
		counts[outcome]++
	}
	text := fmt.Sprintf("%d of %s held", counts[rule.Held], Count(uint64(len(t.rules())), "rule"))
	for _, outcome := range []string{ruleFailed, "known", rule.Partly, rule.NotProvoked, rule.NotCheckable, notRun} {
		label := map[string]string{ruleFailed: "failed", "known": "failed with a known cause"}[outcome]
		if counts[outcome] > 0 {
			text += fmt.Sprintf(", %d %s", counts[outcome], cmp.Or(label, outcome))
		}
	}
	switch areas := t.untestedAreas(); len(areas) {
	case 1:
		text += "; " + areas[0] + " was not tested"
	case 2:
		text += "; " + strings.Join(areas, " and ") + " were not tested"
	}
	if skipped := t.skippedStages(); len(skipped) > 0 {
		text += "; not run: " + strings.Join(skipped, ", ")
	}
	return text
}

// printRulesSummary prints the last line of a run with rules.
func (t *Table) printRulesSummary(s Streams, took string, code Exit) {
	word, color := "pass", green
	switch {
	case code == ExitViolation:
		word, color = ruleFailed, red
	case t.verdicts[scenarios.Error] > 0:
		word, color = "error", red
	case code != ExitPass:
		word, color = "inconclusive", yellow
	case len(t.untestedAreas()) > 0:
		word, color = "incomplete", yellow
	}
	if failed := t.verdicts[scenarios.Violation]; failed > 0 {
		took += fmt.Sprintf(", %d failed", failed)
	}
	summary := t.rulesSummary()
	if t.rows[0].notRun == faultFreeFailed {
		summary = faultFreeFailed + ", so nothing else was tested"
	} else if code == ExitViolation {
		summary = t.otherFailures() + summary
	}
	s.Printf("\n%s: %s (%s)\n", s.paint(color, word), summary, took)
}

// otherFailures returns a clause that names what has failed apart from the table's rules, or "".
func (t *Table) otherFailures() string {
	var names []string
	for _, l := range t.otherLines() {
		names = append(names, l.name)
	}
	if len(names) > 0 {
		return strings.Join(names, " and ") + " failed; "
	}
	if !slices.ContainsFunc(t.rules(), func(r *row) bool { return len(r.basic.breaches) > 0 }) {
		return "a scenario failed; "
	}
	return ""
}

// ruleRecord is a rule's outcome in one run, as --json prints it.
type ruleRecord struct {
	Name string `json:"name"`
	// Outcome is "held", "partly", "FAIL", "not provoked" or "not checkable".
	Outcome    string `json:"outcome"`
	Situations int    `json:"situations"`
	// Detail lists the situations, or says why there was none.
	Detail string `json:"detail"`
	Remedy string `json:"remedy,omitempty"`
	// Missing lists the required situations that did not occur.
	Missing []string `json:"missing,omitempty"`
}

// ruleRecords returns the rules that a run has tested, and those that it has broken.
func ruleRecords(r *scenarios.Result) (records []ruleRecord) {
	var failed []ruleRecord
	listed := func(name string) bool {
		return slices.ContainsFunc(failed, func(record ruleRecord) bool { return record.Name == name })
	}
	for _, one := range r.Split() {
		if broken := brokenRule(&one); broken != nil && !listed(broken.Name) {
			failed = append(failed, ruleRecord{Name: broken.Name, Outcome: ruleFailed, Detail: one.ID})
		}
	}
	for i := range r.Rules {
		if e := &r.Rules[i]; !listed(e.Rule) {
			record := ruleRecord{Name: e.Rule, Outcome: e.Outcome(), Situations: e.Total(), Detail: describeEvidence(e)}
			record.Remedy = remedyOf(e)
			for _, missing := range e.Missing() {
				record.Missing = append(record.Missing, missing.What)
			}
			records = append(records, record)
		}
	}
	return append(records, failed...)
}

// remedyOf returns the first change that would complete the test of a rule, or "".
func remedyOf(e *rule.Evidence) string {
	remedy := e.Remedy
	for _, missing := range e.Missing() {
		remedy = cmp.Or(remedy, missing.Remedy)
	}
	return remedy
}

// describeRule gives a rule's JUnit case the outcome of its line. failures describes the failures that belong to it.
func (r *row) describeRule(c *junitCase, failures string) {
	outcome, _, text := r.ruleOutcome()
	c.Failure = nil // the failures of its own runs may belong to another line
	switch remedy := remedyOf(&r.basic.evidence); {
	case outcome == ruleFailed:
		c.Skipped, c.Error, c.Failure = nil, nil, &junitFault{Message: text, Text: failures}
	case c.Error != nil || c.Skipped != nil && outcome == "known":
	case outcome == rule.Held:
		c.Skipped = nil
	case remedy != "":
		c.Skipped = &junitFault{Message: outcome + ": " + text + "; " + remedy}
	default:
		c.Skipped = &junitFault{Message: outcome + ": " + text}
	}
	c.Output = outcome + ": " + text
}

// ruleSteps says how to test the rules that were not tested, once for each remedy that is not among the steps yet.
func (t *Table) ruleSteps(s Streams, m *mutantFlag, steps [][2]string) (more [][2]string) {
	for _, r := range t.rules() {
		outcome, _, _ := r.ruleOutcome()
		step := s.inProse(remedyOf(&r.basic.evidence))
		if outcome == rule.NotProvoked && step == "" && r.needsMoreSeeds() && t.verdicts[scenarios.Violation] == 0 {
			step = s.ForUser(m.with(cmdline.Command{Verb: "run", Scenario: cases.RuleGroup, Seeds: cmdline.FirstSeeds(10)}))
		}
		failed := r.basic.example
		if outcome == rule.NotProvoked && failed != nil && failed.Verdict == scenarios.Violation {
			step = "fix the failure that ended these runs, or accept it with --known so that they continue"
		}
		listed := slices.ContainsFunc(slices.Concat(steps, more), func(other [2]string) bool { return other[1] == step })
		incomplete := outcome == rule.Partly || outcome == rule.NotProvoked || outcome == rule.NotCheckable
		if incomplete && step != "" && !listed {
			more = append(more, [2]string{"test more rules", step})
		}
	}
	return more
}
