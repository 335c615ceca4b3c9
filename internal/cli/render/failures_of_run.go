package render

import (
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/failure"
	"raftsim/internal/model/signature"
	"raftsim/scenarios"
)

// This file prints the runs that have more than one failure.

// failureRecord is one of a run's failures in the output of --json.
type failureRecord struct {
	// ID is the argument of --failure.
	ID       string         `json:"id"`
	Verdict  string         `json:"verdict"`
	Property string         `json:"property"`
	Code     string         `json:"code,omitempty"`
	Detail   string         `json:"detail"`
	Fields   failure.Fields `json:"fields,omitzero"`
	Site     string         `json:"site,omitempty"`
	Event    uint64         `json:"event"`
	AtS      float64        `json:"at_s"`
	// After lists the IDs of the earlier failures.
	After  []string `json:"after,omitempty"`
	Known  bool     `json:"known,omitempty"`
	Replay string   `json:"replay"`
}

// RecordOf returns the record of a run, with all its failures. known may be nil.
func RecordOf(s console.Streams, r *scenarios.Result, m *mutant.Flag, known *triage.Known) Record {
	decisive, accepted := *r, false
	if known != nil {
		decisive, accepted = known.Decisive(r)
	}
	record := NewRecord(s, &decisive, m.Replay(&decisive))
	record.Known, record.Situations = accepted, triage.Situations(r)
	for _, fault := range r.AllFaults {
		if triage.Failed(r) && fault.Fired > 0 {
			record.Faults = append(record.Faults, fault.Kind)
		}
	}
	if len(r.Others) == 0 {
		return record
	}
	for _, f := range r.Split() {
		record.Failures = append(record.Failures, failureRecord{
			ID: f.ID, Verdict: string(f.Verdict), Property: f.Property, Code: f.Code, Detail: f.Detail, Fields: f.Fields,
			Site: signature.Site(f.Stack, f.Fatal), Event: f.Event, AtS: f.At.Seconds(), After: f.After,
			Known: known.Match(triage.SymptomOf(&f)) != nil, Replay: s.ForOthers(m.Replay(&f)),
		})
	}
	return record
}
