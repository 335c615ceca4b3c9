package render

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"time"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/recall"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/abandon"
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

// isSaved reports whether the last result has the first of some bugs. After a fix, the same run may show another.
func (r *Runner) isSaved(bugs []assess.Bug) bool {
	return len(bugs) > 0 && slices.ContainsFunc(r.memory.Load().Open(), func(f *retest.Finding) bool {
		return f.HasCause(triage.SymptomOf(bugs[0].Run))
	})
}

// remember saves the result with its whole report, and returns the new findings.
func (r *Runner) remember(interrupted bool, d obligation.Decision) []*retest.Finding {
	if !r.memory.Enabled() || r.campaign.Summary.Runs == 0 {
		return nil
	}
	found := recall.FindingsOfRuns(r.campaign.Assessment, r.s.Subject)
	for _, short := range r.campaign.Shortfalls() {
		found = append(found, retest.FindingOf(short))
	}
	for _, f := range found {
		f.Reported = true
	}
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
	return found
}

// announceMeasurement explains the silence that follows the verdict outside a terminal, where [Measure] shows no
// progress.
func announceMeasurement(s console.Streams, found []*retest.Finding) {
	if len(found) > 0 && !s.Live && !s.Still {
		s.Sayf("after the verdict, further runs measure how often each failure occurs; "+
			"to skip them, interrupt then, or save no result with %s=off\n", recall.Variable)
	}
}

// Measure adds to saved findings how often each occurs. A command calls it last, so that it delays no output, and an
// interrupt loses only the measurement.
func Measure(ctx context.Context, s console.Streams, found []*retest.Finding, o scenarios.Options) {
	s.Still = s.Still || !s.Live // the verdict stays the last line
	defer s.Busy("measuring how often each failure occurs")()
	abandon.Do(ctx, func() { retest.Measure(ctx, found, o) })
	if len(found) == 0 || ctx.Err() != nil {
		return
	}
	save(s, nil, func(last *recall.Result) {
		for _, f := range found {
			if stored := last.Find(f); stored != nil {
				stored.Rate, stored.Measured, stored.Steps = f.Rate, f.Measured, f.Steps
			}
		}
	})
}

// remember adds the findings of a campaign to the last result, and returns those that it has saved.
func (c *Fuzzer) remember() []*retest.Finding {
	found := recall.FindingsOf(&c.failed.Report)
	if len(found) > 0 && load.Memory(c.s).Enabled() && save(c.s, found, func(*recall.Result) {}) {
		return found
	}
	return nil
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
