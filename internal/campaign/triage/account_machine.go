package triage

import (
	"fmt"

	"raftsim/internal/engine/verdict"
)

// addMachine adds the counts of further runs. Runs may share states, so it keeps the highest number of those.
func (a *Account) addMachine(more verdict.MachineCounts) {
	a.Machine.Commands += more.Commands
	a.Machine.Queries += more.Queries
	a.Machine.Restores += more.Restores
	a.Machine.States = max(a.Machine.States, more.States)
}

// MachineSummary says how much of a user's state machine was tested, or returns "" if there is none.
func (a *Account) MachineSummary() string {
	m := a.Machine
	states := fmt.Sprintf("at least %d distinct states", m.States)
	switch {
	case m.Commands+m.Queries == 0, a.Passed == 0:
		return ""
	case m.States == 0:
		states = "no comparable states"
	case m.States == 1:
		states = "only 1 state"
	}
	return fmt.Sprintf("state machine: %d commands, %d queries, %d restores, %s",
		m.Commands, m.Queries, m.Restores, states)
}
