package fuzz

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// This file reads and repeats the failures of a results file.

// SymptomOf describes a failure for comparison with the known ones.
func SymptomOf(f *Failure) triage.Symptom {
	return triage.Symptom{
		Verdict: scenarios.Verdict(f.Verdict), Check: f.Property, Site: f.Site, Line: f.Line, Detail: f.parts.Detail,
		Scenario: f.Name, Faults: f.Faults, Reads: f.Reads, Code: f.Code, Fields: f.Fields,
		Path: cmp.Or(f.origin, ReplayOf(f).Scenario), Seed: f.Seed, Handler: f.Handler,
	}
}

// SetScenario replaces the scenario argument in a failure's commands.
func SetScenario(f *Failure, scenario string) {
	f.origin = SymptomOf(f).Path
	replace := func(c cmdline.Command) cmdline.Command {
		if c.Scenario != "" {
			c.Scenario = scenario
		}
		return c
	}
	f.setCommands(replace(ReplayOf(f)), replace(ShrinkOf(f)))
}

// Repeat runs a saved failure again and describes how the run differs, or returns "" if it does not.
func Repeat(f *Failure, o scenarios.Options) string {
	file, err := scenarios.Parse(f.Path, []byte(f.Scenario))
	if f.Scenario == "" {
		file, err = scenarios.Load(ReplayOf(f).Scenario)
	}
	if err != nil {
		first, _, _ := strings.Cut(err.Error(), "\n")
		return "cannot load its scenario: " + first
	}
	o.Continue = f.Continue
	r := file.Run(f.Seed, o)
	recurs := slices.ContainsFunc(r.Split(), func(one scenarios.Result) bool {
		return string(one.Verdict) == f.Verdict && one.Property == f.Property
	})
	sameRun := r.Events == f.Events && (f.Fingerprint == "" || f.Fingerprint == fmt.Sprintf("%016x", r.Fingerprint))
	outcome := "passes"
	if triage.Failed(&r) {
		outcome = "fails with " + r.Line()
	}
	switch {
	case sameRun && recurs:
		return ""
	case f.Scenario == "":
		return "it saved only the seed, which now " + outcome
	case sameRun || f.Checkpoints == nil || r.Fatal:
		return "the run now " + outcome
	}
	first, last := triage.Divergence(f.Checkpoints, triage.Checkpoints(file, f.Seed, o, f.Events), f.Events)
	if first == last {
		return fmt.Sprintf("the run now differs from event %d on, and %s", first, outcome)
	}
	return fmt.Sprintf("the run now diverges between events %d and %d, and %s", first, last, outcome)
}

// UpdateSeedOnly points the commands of a failure that has no saved scenario at the generator's current name.
func UpdateSeedOnly(f *Failure) {
	// The releases that saved only the seed had one generator behind this name, which is now called fuzz-random.
	if ReplayOf(f).Scenario == scenarios.Fuzz {
		SetScenario(f, scenarios.FuzzRandom)
	}
}
