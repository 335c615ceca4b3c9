package assess

import (
	"slices"

	"raftsim/internal/model/obligation"
	"raftsim/scenarios"
)

// Record is an assessment as --json prints it.
type Record struct {
	// Lines has the outcome of each case, rule and stage, and of each check whose failure belongs to no rule.
	Lines []Line `json:"lines"`
	// NotTested and Functions say what a default run has left out.
	NotTested []Omission `json:"not_tested,omitempty"`
	Functions *Functions `json:"functions,omitempty"`
	// Rules is set for a default run.
	Rules RuleCount `json:"rules,omitzero"`
	// Locks is nil unless an interrupted activity has reached a lock.
	Locks *LockSites `json:"lock_sites,omitempty"`
}

// ObligationRecord is an obligation as --json prints it.
type ObligationRecord struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	Line int    `json:"line,omitempty"`
	// State is "not shown" or "not applicable".
	State    string `json:"state"`
	Required bool   `json:"required,omitempty"`
	Reason   string `json:"reason"`
	Remedy   string `json:"remedy,omitempty"`
}

// GapRecords returns the obligations that are not shown or waived.
func GapRecords(plan obligation.Plan) (records []ObligationRecord) {
	for i := range plan {
		if o := &plan[i]; (o.IsGap() || o.Waived) && o.Kind != obligation.Sometimes || o.IsGap() && o.Need > 0 {
			records = append(records, ObligationRecord{
				Kind: string(o.Kind), Name: o.Name + o.Detail, Line: o.Line, State: o.State.Recorded(),
				Required: o.Need != obligation.Optional, Reason: o.Reason, Remedy: o.Remedy,
			})
		}
	}
	return records
}

// Record returns the outcomes of all runs so far.
func (a *Assessment) Record() *Record {
	record := &Record{Locks: a.lockSites()}
	for _, r := range a.Rows {
		if r.Case != nil {
			record.Lines = append(record.Lines, r.Line())
		}
	}
	record.Lines = append(record.Lines, a.OtherLines()...)
	return record
}

// RuleRecord is a rule's outcome in one run, as --json prints it.
type RuleRecord struct {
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

// RuleRecords returns the rules that a run has tested, and those that it has broken.
func RuleRecords(r *scenarios.Result) (records []RuleRecord) {
	var failed []RuleRecord
	listed := func(name string) bool {
		return slices.ContainsFunc(failed, func(record RuleRecord) bool { return record.Name == name })
	}
	for _, one := range r.Split() {
		if broken := BrokenRule(&one); broken != nil && !listed(broken.Name) {
			failed = append(failed, RuleRecord{Name: broken.Name, Outcome: Failed, Detail: one.ID})
		}
	}
	for i := range r.Rules {
		if e := &r.Rules[i]; !listed(e.Rule) {
			record := RuleRecord{Name: e.Rule, Outcome: e.Outcome(), Situations: e.Total(), Detail: describeEvidence(e)}
			record.Remedy = remedyOf(e)
			for _, missing := range e.Missing() {
				record.Missing = append(record.Missing, missing.What)
			}
			records = append(records, record)
		}
	}
	return append(records, failed...)
}
