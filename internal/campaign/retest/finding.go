package retest

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// maxRuns bounds the runs of a finding, unless they have more causes.
const maxRuns = 5

// Finding is the stored form of an earlier build's [triage.Bug]. The last result holds it as JSON, so its field names
// are permanent.
type Finding struct {
	// Runs have shown the bug, the first one best. They are known only for a finding of the last result, and a new
	// failure must then have one of their causes.
	Runs []FailedRun
	// Latest is the run with which a retest has last shown the bug, or nil.
	Latest *FailedRun
	// Build names the build that failed, if it is known, and Rate says how often.
	Build string
	Rate  Rate
	// TestedSubject is the name of the subject if go test has saved the finding, and otherwise "".
	TestedSubject string `json:",omitempty"`
	// Measured is set once Rate is known to be that of one scenario, although other seeds of its name generate others.
	Measured bool
	// Steps names the steps that the build had in the interrupted activity, or is nil.
	Steps []string
	Status

	// Check and Code identify the failure. An empty Code matches every code, and an empty Check every violation.
	// Examples are the scenarios to retest. A [Loader] sets all three.
	Check, Code string    `json:"-"`
	Examples    []Example `json:"-"`
	// CodesWas lists the former codes of the failures in the loaded files.
	CodesWas []string `json:"-"`
}

// Status records what later commands have learned about a finding. It never makes a retest answer [Gone].
type Status struct {
	// Reported is set if the last report describes the finding, and Passed once raftsim run has passed its run.
	Reported, Passed bool
	// Gone is set if the last retest showed a fix, Kept if it wrote a test, and Closed if raftsim run has followed it.
	Gone, Kept, Closed bool
	// Outdated is the [Result].Outdated of the last retest.
	Outdated string
}

// FailedRun is a run that has shown a finding.
type FailedRun struct {
	assess.RunID
	// Selector is the --failure of its replay, or "".
	Selector   string
	Symptom    triage.Symptom
	Situations []string
	Events     uint64
	// Text is the [TextOf] its scenario, or "" if an earlier release saved the run. If the scenario is a variation, Base
	// is the text of the original.
	Text, Base string
	// Unfinished lists the kinds of membership change that the run had requested, but not completed.
	Unfinished []string `json:",omitempty"`
	// Seeds is set for a missed goal, to all the seeds that were counted.
	Seeds script.Seeds `json:",omitempty"`
	// Fingerprint is in hexadecimal, or "" if an earlier release saved the run.
	Fingerprint string `json:",omitempty"`
}

// RunOf describes the first failure of a run of a file.
func RunOf(r *scenarios.Result, file scenarios.File, under *subject.Subject) FailedRun {
	return FailedRun{
		RunID: assess.IDOf(r), Selector: r.Selector, Symptom: triage.SymptomOf(r), Situations: triage.Situations(r),
		Events: r.Events, Text: TextOf(file, under, r.Seed), Fingerprint: fmt.Sprintf("%016x", r.Fingerprint),
		Unfinished: unfinishedChanges(r),
	}
}

// StateCheck is the check of a finding that is an unreached `sometimes` state, and GoalCheck that of a goal that too
// many seeds have missed. The code names the state or the goal.
const (
	StateCheck = string(obligation.Sometimes)
	GoalCheck  = string(obligation.Goal)
)

// IsShortfall reports whether a check is that of an [assess.Shortfall], which no single run shows.
func IsShortfall(check string) bool { return check == StateCheck || check == GoalCheck }

// FindingOf returns the finding for a shortfall.
func FindingOf(s assess.Shortfall) *Finding {
	symptom := triage.Symptom{Verdict: scenarios.Violation, Check: string(s.Kind), Code: s.Name, Line: s.Line}
	run := FailedRun{RunID: assess.RunID{Path: s.File.Path}, Symptom: symptom, Text: TextOf(s.File, nil, 0)}
	run.Seeds = s.Seeds
	return &Finding{Runs: []FailedRun{run}}
}

// ID names the run's check and code.
func (r *FailedRun) ID() string { return (&Finding{Check: r.Symptom.Check, Code: r.Symptom.Code}).ID() }

// Replay returns the command that replays the run.
func (r *FailedRun) Replay() cmdline.Command {
	name := cmp.Or(r.Selector, verdict.FailureFlag(r.Symptom.Check, r.Symptom.Code))
	return cmdline.Command{Verb: "replay", Scenario: r.Path, Seeds: cmdline.Seed(r.Seed), Failure: name}
}

// Same reports whether two runs have the same scenario, seed and cause.
func (r *FailedRun) Same(other FailedRun) bool {
	return r.RunID == other.RunID && LastingCause(r.Symptom) == LastingCause(other.Symptom)
}

// ID names the failure as --failure does. It is empty if any violation matches.
func (f *Finding) ID() string {
	if f.Code == "" {
		return f.Check
	}
	return f.Check + "/" + f.Code
}

// AddRuns appends the runs that the finding lacks, up to its limit. A run with a further cause is always added.
func (f *Finding) AddRuns(runs ...FailedRun) {
	for _, run := range runs {
		if !f.HasCause(run.Symptom) || !f.Full() && !slices.ContainsFunc(f.Runs, run.Same) {
			f.Runs = append(f.Runs, run)
		}
	}
}

// Full reports whether the finding takes no further run of a cause that it has.
func (f *Finding) Full() bool { return len(f.Runs) >= maxRuns }

// Select returns the run to replay for a value of --failure, which may be "". It returns nil if there is none.
func (f *Finding) Select(name string) *FailedRun {
	for _, run := range append([]FailedRun{*cmp.Or(f.Latest, &f.Runs[0])}, f.Runs...) {
		if slices.Contains([]string{"", run.ID(), run.Symptom.Check, run.Selector}, name) ||
			failure.WasNamed(&run.Symptom.Fields, name) {
			return &run
		}
	}
	return nil
}

// Note records the answer of a retest, so that replay shows a run that fails on this build.
func (f *Finding) Note(r *Result, kept bool, under *subject.Subject) {
	f.Gone, f.Outdated = r.Outcome == Gone, r.Outdated
	f.Kept, f.Closed = f.Gone && (f.Kept || kept), f.Gone && f.Closed
	if r.Outcome != StillFails || r.Failed == nil {
		return
	}
	f.Latest, f.Passed = new(RunOf(r.Failed, r.File, under)), false
	// A partial fix makes the bug rarer, so the next retest needs more runs.
	if (f.Rate.Rarer(r.Runs) || f.Rate.Failed == 1) && r.Reason == "" {
		f.Rate = Rate{Failed: 1, Runs: max(r.Runs, f.Rate.Runs)}
	}
}

// Example is a scenario that the old build failed.
type Example struct {
	File scenarios.File
	// Seeds are the seeds that failed, if they are known.
	Seeds []uint64
	// Listed are the seeds with which raftsim run would run the file, or nil. All of them must pass.
	Listed script.Seeds
	// Faults are the kinds of fault that took effect in the old run, if they are known.
	Faults []string
	// Situations are those that the failure may depend on; see [triage.Situations]. If they are unknown, it is nil, and
	// every situation of the scenario's rules must arise.
	Situations []string
	// Rate is how often the old build failed this scenario. If it is unknown, the examples share the failure's rate.
	Rate Rate
	// Once limits the example to its seeds. It can then refute a fix, but another example has to show one.
	Once bool

	// edit is set if File is the saved text, and says why its name no longer loads that. edited marks the example that the
	// name loads instead. withoutText is set if the scenario may have been edited, but no text was saved.
	edit                string
	edited, withoutText bool
	// superseded is set if File is the saved text, because raftsim now gives its name another scenario.
	superseded bool
	// unfinished is the [FailedRun].Unfinished of the old run, if it is known.
	unfinished []string
}

// listSeeds makes the example repeat the seeds of a shortfall, or the file's own if seeds is nil.
func (e *Example) listSeeds(seeds script.Seeds) {
	e.Seeds, e.Listed, e.Once = nil, e.File.Scenario.Seeds, true
	if seeds != nil {
		e.Listed = seeds
	}
}

// proves reports whether the example has to show the fix. Any other can only refute it.
func (e *Example) proves() bool { return !e.Once && !e.edited }

// AddRun accounts for a further failed run. Two bugs can have one code, so the situations of both runs must arise. A
// fault that one of them lacks is not needed.
func (e *Example) AddRun(situations, faults []string) {
	if e.Situations == nil || situations == nil {
		e.Situations = nil
	} else {
		e.Situations = lists.AppendNew(slices.Clip(e.Situations), situations...)
	}
	e.Faults = slices.DeleteFunc(slices.Clone(e.Faults), func(f string) bool { return !slices.Contains(faults, f) })
}
