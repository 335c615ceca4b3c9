package render

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/recall"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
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
func (r *Runner) findings() []*retest.Finding {
	found := recall.FindingsOfRuns(r.campaign.Assessment, r.s.Subject)
	leading := r.campaign.Leading()
	atOnce := leading != nil && r.campaign.EndsAtPanic(leading.Example)
	if !atOnce && r.campaign.Seeds == nil && r.s.Subject.Capabilities().Has(capability.Costly) {
		defer r.s.Busy("measuring how often each failure occurs")()
		retest.Measure(r.ctx, found, r.options)
	}
	for _, u := range r.campaign.Unreached() {
		found = append(found, retest.StateFinding(u))
	}
	for _, f := range found {
		f.Reported = true
	}
	return found
}

// remember saves the result with its whole report.
func (r *Runner) remember(interrupted bool, d obligation.Decision) {
	if !r.memory.Enabled() || r.campaign.Summary.Runs == 0 {
		return
	}
	found := r.findings()
	var text, records bytes.Buffer
	whole := *r
	whole.f.JSON, r.table.remembered = false, true
	whole.print(r.s.Into(&text), interrupted, d)
	for _, record := range r.records {
		if !r.keepsRecords() || r.s.Into(&records).PrintJSON(record) != nil {
			records.Reset()
			break
		}
	}
	report := recall.Report{
		Text: text.String(), JSON: records.String(), Subject: r.s.Subject.String(), Time: time.Now(),
		Failed: console.ExitOf(d) == console.ExitViolation, Unretestable: recall.Unretestable(r.campaign.Assessment),
	}
	var forgotten []*retest.Finding
	r.table.remembered = save(r.s, found, func(last *recall.Result) {
		last.Clear(r.campaign.Cleared)
		if !interrupted {
			forgotten = last.AcceptEdits(slices.Sorted(maps.Keys(r.campaign.Files())), r.s.Subject)
		}
		if r.campaign.Default {
			last.History = r.campaign.History
		}
		last.Report = report
	})
	for _, f := range forgotten {
		r.s.Sayf("forgetting the earlier %s of %s, which was edited or removed\n", f.Runs[0].ID(), f.Outdated)
	}
}

// remember adds the findings of a campaign to the last result.
func (c *Fuzzer) remember() {
	if found := recall.FindingsOf(&c.failed.Report); len(found) > 0 && load.Memory(c.s).Enabled() {
		save(c.s, found, func(*recall.Result) {})
	}
}

// save changes the last result and then adds findings to it. It reports whether it could.
func save(s console.Streams, found []*retest.Finding, change func(*recall.Result)) bool {
	for _, f := range found {
		f.Build = load.Build(s)
		f.Runs[0].SaveBase(s.Subject)
	}
	err := load.Memory(s).Update(func(last *recall.Result) {
		change(last)
		last.Add(found...)
	})
	if err != nil && len(found) > 0 {
		s.Sayf("this result cannot be saved in the cache, so replay and retest need the name of a run: %v\n", err)
	}
	return err == nil
}
