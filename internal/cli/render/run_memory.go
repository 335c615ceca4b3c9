package render

import (
	"bytes"
	"slices"
	"time"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/recall"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// This file saves a result for later commands.

// maxRecords bounds the runs whose JSON is remembered.
const maxRecords = 1000

// keepsRecords reports whether the JSON of all runs may still be remembered.
func (r *Runner) keepsRecords() bool { return r.memory.Enabled() && r.planned <= maxRecords }

// leadWith moves the group of the failure to look into first to the front, so that a short result describes the failure
// that its next steps are about.
func (r *Runner) leadWith(run *scenarios.Result) {
	groups := r.failed.Groups
	leading := r.failed.GroupOf(newFailure(r.s, &fuzz.Played{Result: *run}, r.f.Mutant))
	for i := range groups {
		if &groups[i] == leading {
			r.failed.Groups = slices.Concat(groups[i:i+1], groups[:i], groups[i+1:])
		}
	}
}

// findings returns the new findings, each with its rate in its own scenario.
func (r *Runner) findings() []*recall.Finding {
	found := recall.FindingsOf(&r.failed.Report)
	if leading := r.table.Leading(); leading != nil && len(found) > 0 && r.table.OnlyCases() {
		found[0].Prefer(recall.RunOf(leading.Example))
	}
	for _, f := range found {
		first := f.Runs[0]
		f.Rate = retest.Rate{Failed: r.failures[failedIn{first.Path, retest.LastingCause(first.Symptom)}]}
		f.Rate.Runs, f.Reported = r.runs[first.Path], true
	}
	if r.campaign.Seeds == nil && r.s.Subject.Capabilities().Has(capability.Costly) {
		defer r.s.Busy("measuring how often each failure occurs")()
		recall.Measure(r.ctx, found, r.options)
	}
	return found
}

// failedIn is a cause of failures in one scenario.
type failedIn struct {
	path  string
	cause triage.Cause
}

// countRun counts a run and its failures under the name that replays it.
func (r *Runner) countRun(run *scenarios.Result) {
	path := assess.IDOf(run).Path
	r.runs[path]++
	var keys []failedIn
	for _, one := range triage.Failures(run) {
		keys = lists.AppendNew(keys, failedIn{path, retest.LastingCause(triage.SymptomOf(&one))})
	}
	for _, key := range keys {
		r.failures[key]++
	}
}

// remember saves the result with its whole report.
func (r *Runner) remember(interrupted bool, d obligation.Decision) {
	if !r.memory.Enabled() || r.campaign.Summary.Runs == 0 {
		return
	}
	found := r.findings()
	last := r.memory.Load()
	last.Clear(r.campaign.Cleared)
	last.Add(found...)
	if r.campaign.Default {
		last.History = r.campaign.History
	}
	var text, records bytes.Buffer
	whole := *r
	whole.f.JSON, r.failed.listSeeds, r.table.remembered = false, true, true
	whole.print(r.s.Into(&text), interrupted, d)
	for _, record := range r.records {
		if !r.keepsRecords() || r.s.Into(&records).PrintJSON(record) != nil {
			records.Reset()
			break
		}
	}
	last.Report = recall.Report{
		Text: text.String(), JSON: records.String(), Subject: r.s.Subject.String(), Time: time.Now(),
		Failed: console.ExitOf(d) == console.ExitViolation,
	}
	r.table.remembered = r.memory.Save(*last)
	if len(found) > 0 && !r.table.remembered {
		r.s.Sayf(notSaved)
	}
}

const notSaved = "this result cannot be saved in the cache, so replay and retest need the name of a run\n"

// remember adds the findings of a campaign to the last result.
func (c *Fuzzer) remember() {
	memory, found := load.Memory(c.s), recall.FindingsOf(&c.failed.Report)
	if len(found) > 0 {
		last := memory.Load()
		last.Add(found...)
		if !memory.Save(*last) && memory.Enabled() {
			c.s.Sayf(notSaved)
		}
	}
}
