package shrink

import (
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Passing returns a copy of a scenario for a build without its bug. A property that it expects to be violated is
// expected to hold instead.
func Passing(sc *script.Scenario, under *subject.Subject) *script.Scenario {
	c := clone(sc)
	if sc.Violates() != "" {
		c.Expect = checkable(plain(c.Expect), under, sc.Violates())
	}
	return c
}

// checkable leaves out the comparison of replicas if a server cannot show its data, and the history if it has no
// client, because either would make every run without the violation inconclusive.
func checkable(expect []script.Expectation, under *subject.Subject, violated string) []script.Expectation {
	caps := under.Capabilities()
	if !caps.Has(capability.Costly) {
		return expect
	}
	lacks := func(check string) bool { return check != violated && caps.Check(check).Open() }
	return slices.DeleteFunc(slices.Clone(expect), func(e script.Expectation) bool {
		switch e.Want.(type) {
		case script.ReplicasIdentical:
			return lacks(script.ReplicasAgree)
		case script.Linearizable:
			return lacks(script.Linearizability)
		}
		return false
	})
}
