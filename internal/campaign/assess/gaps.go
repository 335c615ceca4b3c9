package assess

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// This file builds the list of gaps that every output renders. It drops none: a gap that should not be shown gets a
// [triage.HidingRule].

type gapList struct{ triage.Gaps }

// add appends a gap, hidden by the first of the rules that is not empty.
func (l *gapList) add(g triage.Gap, rules ...triage.HidingRule) {
	g.HiddenBy = cmp.Or(g.HiddenBy, cmp.Or(rules...))
	l.Gaps = append(l.Gaps, g)
}

// shows reports whether the short result has a gap with this title.
func (l *gapList) shows(what string) bool {
	return slices.ContainsFunc(l.Gaps, func(g triage.Gap) bool { return g.HiddenBy == "" && g.Brief.What == what })
}

// advises reports whether the short result has a gap with this remedy.
func (l *gapList) advises(remedy string) bool {
	return remedy != "" &&
		slices.ContainsFunc(l.Gaps, func(g triage.Gap) bool { return g.HiddenBy == "" && g.Remedy == remedy })
}

// Gaps lists everything that the runs have not tested, the largest gap first.
func (r *Runner) Gaps() triage.Gaps {
	var l gapList
	if r.Default {
		r.addAreas(&l)
	}
	r.addAbsentTests(&l)
	r.addSteps(&l)
	all := r.Account()
	minorChecks := l.addChecks(all, !r.OnlyCases())
	if !slices.ContainsFunc(r.Rows, (*Row).mayHaveClients) {
		l.add(triage.NewGap(triage.AreaGap, "client reads and writes", "", "add clients: {count: 2, rate: 20/s}"))
	}
	if r.Default {
		r.addOmissions(&l)
	}
	if r.subject().Capabilities().KillsOnly { // it qualifies every test of durability, so it must not be cut off
		l.Gaps = append(AdapterGaps(r.subject()), l.Gaps...)
	} else {
		l.Gaps = append(l.Gaps, AdapterGaps(r.subject())...)
	}
	r.addPartialTests(&l)
	r.addCode(&l)
	return slices.Concat(all.CounterGaps(), l.Gaps, minorChecks, all.ExemptionGaps()).For(r.subject().Capabilities())
}

// AdapterGaps lists the behavior of real hosts that a stepped core's adapter or a server file has left out.
func AdapterGaps(under *subject.Subject) triage.Gaps {
	if gap := under.Capabilities().PowerFailures(); gap.Open() {
		return triage.Gaps{triage.NewGap(triage.AreaGap, "power failures", gap.Reason, gap.Remedy)}
	}
	if !under.Capabilities().Unbatched {
		return nil
	}
	const remedy = "set Batches: true in subject.Stepped"
	return triage.Gaps{triage.NewGap(triage.AreaGap, "batches of inputs before Ready", "", remedy)}
}

// ScenarioGaps is like [Runner.Gaps], for scenarios that the caller has run itself.
func (a *Assessment) ScenarioGaps() triage.Gaps {
	var l gapList
	a.addSteps(&l)
	return WithChecks(l.Gaps, a.Account())
}

// GapsOfCampaign is like [Runner.Gaps], for the runs of a fuzz campaign or a retest.
func GapsOfCampaign(all *triage.Account) triage.Gaps {
	return WithChecks(append(all.IdleGaps(), all.StepGaps(nil)...), all)
}

// WithChecks returns the gaps of some scenarios, followed by the skipped checks and the exemptions of all their runs.
func WithChecks(steps triage.Gaps, all *triage.Account) triage.Gaps {
	l := gapList{slices.Clip(steps)}
	minorChecks := l.addChecks(all, !all.Generated)
	return slices.Concat(all.CounterGaps(), l.Gaps, minorChecks, all.ExemptionGaps())
}

func (r *Row) mayHaveClients() bool {
	return r.Case != nil || r.File.Source == nil || r.File.Scenario.Clients.Count > 0 ||
		slices.Contains(r.Account.Checked(), script.Linearizability)
}

// addAreas adds the parts of Raft that a default run could not reach.
func (r *Runner) addAreas(l *gapList) {
	if gap := r.UncheckedReads(); gap != nil {
		l.add(triage.NewGap(triage.AreaGap, readTopic, "a stale read or a lost write can go unnoticed", gap.Remedy))
	}
	for _, part := range r.Unimplemented {
		reason := "not implemented yet"
		if slices.Contains(r.subject().Capabilities().Uncallable, part) {
			reason = "the interface differs from the lab's"
		}
		l.add(triage.NewGap(triage.AreaGap, TopicOf(string(part)), reason, ""))
	}
}

// addSteps adds the parts of each scenario that had no effect, the states that it did not reach, and its measurements,
// the largest miss first.
func (a *Assessment) addSteps(l *gapList) {
	type measurement struct {
		triage.Gap
		offBy uint64
	}
	var measured []measurement
	for _, row := range a.Rows {
		own := slices.Concat(row.goalGaps(), row.Account.IdleGaps(), row.Account.StepGaps(nil), row.StateGaps())
		for _, g := range own {
			g.Scenario = row.Name
			if len(a.Rows) > 1 {
				g.Brief.What = row.Name + ", " + g.Brief.What
			}
			l.add(g, triage.BuiltInStep.If(row.Case != nil))
		}
		for _, c := range row.Account.Counts {
			if c.Kind == obligation.Measurement {
				value := fmt.Sprintf("%s (seed %d; missed in %d of %s)", c.Reason, c.Seed, c.Runs(), countRuns(row.Runs))
				g := triage.NewGap(triage.MeasurementGap, c.Name, value, "")
				g.Scenario, g.State, g.Missed, g.Runs = row.Name, c.State, c.Runs(), row.Runs
				measured = append(measured, measurement{g, c.OffBy})
			}
		}
	}
	slices.SortStableFunc(measured, func(a, b measurement) int { return cmp.Compare(b.offBy, a.offBy) })
	for _, m := range measured {
		l.add(m.Gap)
	}
}

// ListChecks is the step in a short result for the checks that share a line.
const ListChecks = "--unchecked has more"

// addChecks adds the skipped checks of safety and linearizability, and the expectations if the scenarios are written.
// It returns the other skipped checks, which belong at the end of the list and share a line of the short result.
func (l *gapList) addChecks(all *triage.Account, written bool) (minor triage.Gaps) {
	major := append(slices.Clone(figure3), script.Linearizability, script.Progress)
	checked := all.Checked()
	// Messages never show the applied entries.
	if slices.Contains(checked, "log-matching") && !slices.Contains(checked, "state-machine-safety") {
		major = slices.DeleteFunc(major, func(name string) bool { return name == "state-machine-safety" })
	}
	for _, c := range all.Counts {
		ofMachine := c.Name == verdict.StateChanges || c.Name == verdict.MachineClock || c.Name == verdict.MachineClose ||
			c.Name == verdict.MachineInitial
		if c.Kind == obligation.Effect && ofMachine && c.Shown == 0 && !l.advises(c.Remedy) {
			l.add(triage.NewGap(triage.AreaGap, c.Name, c.Reason, c.Remedy))
		}
		if c.Kind == obligation.Expectation && written {
			major = append(major, c.Check)
		}
	}
	for _, g := range all.CheckGaps() {
		if !slices.Contains(major, g.Name) {
			g.Brief = triage.Brief{What: g.Name, Part: g.Reason, Remedy: ListChecks}
			minor = append(minor, g)
			continue
		}
		covered := g.Name == script.Linearizability && l.shows(readTopic) ||
			slices.ContainsFunc(l.Gaps, func(other triage.Gap) bool {
				return other.Kind != triage.CheckGap && other.HiddenBy == "" && other.Remedy == g.Remedy &&
					(g.Name == script.Linearizability || other.Reason == g.Reason)
			})
		l.add(g, triage.InLargerGap.If(covered))
	}
	return minor
}

func (r *Runner) addOmissions(l *gapList) {
	for _, o := range r.Omissions() {
		for _, what := range o.What {
			l.add(triage.NewGap(triage.OmissionGap, what, "", o.Remedy), o.hiddenBy[what])
		}
	}
}

// addCode adds the locks at which no thread has stalled, and the functions that no run has called.
func (r *Runner) addCode(l *gapList) {
	if locks := r.lockSites(); locks != nil && locks.Stalled < locks.Found {
		what := fmt.Sprintf("thread races at %d of the %d places that take a lock", locks.Found-locks.Stalled, locks.Found)
		l.add(triage.NewGap(triage.AreaGap, what, "", r.moreEffort()))
	}
	if functions := r.Functions(); functions != nil {
		for _, name := range functions.NeverRan {
			l.add(triage.NewGap(triage.CodeGap, name, "this code never ran", ""),
				triage.UnrelatedCode.If(!SuggestsRaft(name)), triage.InLargerGap.If(len(r.Unimplemented) > 0))
		}
	}
}

// moreEffort returns the advice to raise the effort, or "" at the highest.
func (r *Runner) moreEffort() string {
	if r.Effort == Thorough {
		return ""
	}
	return "add --effort thorough"
}
