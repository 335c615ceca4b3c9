package maelstrom

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/scenarios/subject"
)

// ZeroBasedFlag is the command-line flag that sets [Profile].ZeroBased.
const ZeroBasedFlag = "--node-zero-based"

// Profile describes a program. The zero value suits an unchanged Maelstrom node.
type Profile struct {
	// Features lists optional features in addition to those that the program declares in init_ok.
	Features []string
	// Timing states the program's fixed timeouts. If it is zero, they are estimated from trial runs.
	Timing subject.Timing
	// InMemory states that the program keeps nothing on disk, which takes crashes out of its fault model.
	InMemory bool
	// POSIXDisk lets every crash do to the files whatever POSIX allows, as cluster.disk does in one scenario.
	POSIXDisk bool
	// ZeroBased names the nodes n0, n1, ... in messages. Scenarios and reports still count from n1.
	ZeroBased bool

	// statesTiming is set if Timing is the user's, and not an estimate.
	statesTiming bool
}

// takesSettings reports whether init is to have raftsim's settings. A program with stated timeouts and without features
// can use none, and its decoder may refuse unknown fields.
func (p *Profile) takesSettings() bool { return !p.statesTiming || len(p.Features) > 0 }

// Features returns those of [subject.Features] that a program can have.
func Features() []string {
	return []string{
		subject.PreVote, subject.CheckQuorum, subject.Transfer, subject.Snapshots, subject.Membership,
		subject.Learners, subject.NamedRPCs, subject.GroupCommit, subject.FlowControl,
	}
}

// CheckFeatures rejects names that are not among [Features].
func CheckFeatures(features []string) error {
	for _, f := range features {
		if !slices.Contains(Features(), f) {
			return fmt.Errorf("unknown feature %q; a program can have %s", f, strings.Join(Features(), ", "))
		}
	}
	return nil
}

// has reports whether the program has a feature. Two need no declaration: demotion comes with learners, and each node
// receives its own options.
func (p *Profile) has(feature string) bool {
	return slices.Contains(p.Features, feature) || feature == subject.Demotion || feature == subject.MixedOptions
}

// cannot returns the reason why the program cannot perform a scenario action, or "".
func (p *Profile) cannot(action string) string {
	var feature string
	switch action {
	case "timeouts", "timeout":
		return "Maelstrom's protocol has no " + action
	case "wipe":
		return "a wiped program cannot rejoin under its old name"
	case "transfer":
		feature = subject.Transfer
	case "snapshot":
		feature = subject.Snapshots
	case "join", "remove":
		feature = subject.Membership
	}
	if feature == "" || p.has(feature) {
		return ""
	}
	return "the program does not declare the feature " + feature
}
