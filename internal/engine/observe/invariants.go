package observe

import (
	"slices"

	"raftsim/checker"
)

// stateInvariants returns the selected invariants that the subject's node state can verify; nil means all. A server
// that only logs its role would seem to violate the others.
func (c *Config) stateInvariants() []string {
	capabilities := c.Subject.Capabilities()
	hidden := func(name string) bool { return !capabilities.ByState(name) }
	switch {
	case c.Invariants != nil:
		return slices.DeleteFunc(slices.Clone(c.Invariants), hidden)
	case slices.ContainsFunc(checker.Properties(), hidden):
		return slices.DeleteFunc(checker.Properties(), hidden)
	}
	return nil
}
