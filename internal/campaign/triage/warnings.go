package triage

import (
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// Warning sums up the runs in which the subject has departed from Raft in one way, without failing a check.
type Warning struct {
	// ID is the check and the code. Detail and Replay describe the first run.
	ID     string          `json:"id"`
	Detail string          `json:"detail"`
	Replay cmdline.Command `json:"replay"`
	Runs   uint64          `json:"runs"`
	// Rule states the correct behavior, or is "".
	Rule string `json:"rule,omitempty"`
	// Entry is the [Known.Number] of the entry that accepts the warning, or 0.
	Entry int `json:"known,omitempty"`
}

// Warnings returns one result for each warning of a run, as a run that selects the warning would describe it.
func Warnings(r *scenarios.Result) []scenarios.Result {
	if len(r.Deviations) == 0 {
		return nil
	}
	run := *r
	run.Others = r.Deviations
	all := run.Split()[1:]
	for i := range all {
		all[i].Verdict, all[i].Others = scenarios.Violation, nil
	}
	return all
}

// AddWarnings records the warnings of a run. known may be nil. replay is called for the first run of each warning.
func (a *Account) AddWarnings(r *scenarios.Result, known *Known, replay func(*scenarios.Result) cmdline.Command) {
	for _, one := range Warnings(r) {
		entry := known.Number(known.Match(SymptomOf(&one)))
		w := a.addWarning(Warning{ID: one.ID, Detail: one.Detail, Runs: 1, Entry: entry})
		if kind := failure.Lookup(one.Property, one.Code); kind != nil {
			w.Rule = kind.Rule
		}
		if w.Runs == 1 {
			w.Replay = replay(&one)
		}
	}
}

// MatchWarnings matches saved warnings with known, which may be nil or differ from their campaign's file. scenario is
// the name and hash of the scenario that the campaign has varied, or "".
func (a *Account) MatchWarnings(known *Known, scenario string) {
	name, _, _ := strings.Cut(scenario, " ")
	saved := a.Deviations
	a.Deviations = nil
	for _, w := range saved {
		s := Symptom{Verdict: scenarios.Violation, Detail: w.Detail, Scenario: name}
		s.Check, s.Code, _ = strings.Cut(w.ID, "/")
		_, s.Fields = s.Recognize()
		entry := known.Match(s)
		// Only the campaign knew the faults and the library bug of each run, so an entry that needs them keeps its match.
		if entry == nil && known != nil && 0 < w.Entry && w.Entry <= len(known.Entries) {
			if e := known.Entries[w.Entry-1]; e.Library != "" || e.describes(s) {
				entry = e
			}
		}
		w.Entry = known.Number(entry)
		a.addWarning(w)
	}
}

func (a *Account) addWarning(w Warning) *Warning {
	for i := range a.Deviations {
		if own := &a.Deviations[i]; own.ID == w.ID && own.Entry == w.Entry {
			own.Runs += w.Runs
			return own
		}
	}
	a.Deviations = append(a.Deviations, w)
	return &a.Deviations[len(a.Deviations)-1]
}

// NewWarnings returns the warnings that no entry accepts.
func (a *Account) NewWarnings() []Warning {
	return slices.DeleteFunc(slices.Clone(a.Deviations), func(w Warning) bool { return w.Entry != 0 })
}
