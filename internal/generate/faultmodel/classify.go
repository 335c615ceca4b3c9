// Package faultmodel relates scenarios to what a subject declares about itself: which faults a timeline injects, which
// features it uses, and how it is stretched for a subject with fixed timeouts.
package faultmodel

import (
	"slices"

	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Faults returns the kinds of fault that an action injects.
func Faults(action script.Action) []subject.Fault {
	var faults []subject.Fault
	add := func(f subject.Fault, injected bool) {
		if injected {
			faults = append(faults, f)
		}
	}
	switch a := action.(type) {
	case script.SetNetwork:
		c := a.Change
		add(subject.FaultDelay, c.Latency != nil || c.Bandwidth != nil || c.Tail != nil)
		add(subject.FaultLoss, c.Loss != nil && *c.Loss > 0)
		add(subject.FaultDuplicate, c.Duplicate != nil && *c.Duplicate > 0)
		add(subject.FaultReorder, c.Reorder != nil && *c.Reorder > 0)
	case script.SetDisk:
		add(subject.FaultSlowDisk, a.Sync != nil || a.AnyOrder || a.Stall != "")
		add(subject.FaultDiskError, a.Full || a.FailSyncs || a.Errors != 0)
		add(subject.FaultCrash, a.Crashes > 0 || a.Unsynced != script.FateDrawn && !a.FailSyncs)
		add(subject.FaultLyingSync, a.Lies)
		add(subject.FaultRollback, a.Copied)
	case script.RotDisk:
		add(subject.FaultCorruption, true)
	default:
		class := script.VerbOf(action).Class
		add(subject.Fault(class), class != "")
	}
	return faults
}

// NetworkFaults returns the kinds of fault that a scenario's base network injects.
func NetworkFaults(n script.Network) []subject.Fault {
	change := script.NetworkChange{Loss: &n.Loss, Duplicate: &n.Duplicate, Reorder: &n.Reorder}
	return Faults(script.SetNetwork{Change: change})
}

// Injected returns every kind of fault that a scenario injects, sorted.
func Injected(s *script.Scenario) []subject.Fault {
	faults := NetworkFaults(s.Network)
	for i := range s.Timeline {
		faults = append(faults, Faults(s.Timeline[i].Action)...)
	}
	slices.Sort(faults)
	return slices.Compact(faults)
}

// Feature returns the optional feature that an action requires, or "" if it works with every subject.
func Feature(action script.Action) string {
	named := false
	switch a := action.(type) {
	case script.Join:
		if a.Learner {
			return subject.Learners
		}
	case script.Cut:
		named = len(a.Messages) > 0
	case script.Hold:
		named = len(a.Messages) > 0
	case script.SetNetwork:
		named = a.Change.Some.Messages != ""
	}
	if named {
		return subject.NamedRPCs
	}
	return script.VerbOf(action).Feature
}

// Features returns the optional features that a scenario's network and timeline require, possibly with duplicates.
func Features(s *script.Scenario) []string {
	var features []string
	if s.Network.Some.Messages != "" {
		features = append(features, subject.NamedRPCs)
	}
	for i := range s.Timeline {
		if f := Feature(s.Timeline[i].Action); f != "" {
			features = append(features, f)
		}
	}
	return features
}
