package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/engine/observe"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/sim"
)

// After every event the run and the checker have seen each node as it is, also where only what is new was looked at.
func TestWhatIsSeenIsWhatIs(t *testing.T) {
	for _, name := range []string{"log-inconsistency", "simultaneous-timeouts", "membership-churn", "wiped-node", "slow-disk", "mit-3c-figure-8-unreliable", "mit-3d-install-crash"} {
		f, err := scenarios.Load(name)
		require.NoError(t, err)
		looks := 0
		each := func(r *scenarios.Run, e *sim.Event) {
			if e.Kind == sim.EventDrop {
				return // in the midst of another
			}
			for _, n := range r.Watch().Nodes() {
				if !n.Up || observe.Shown(n).Changed == 0 && observe.Shown(n).Term == 0 {
					continue // it is down, or nothing of it was new yet
				}
				core := r.World().Process(n.ID).(*replica.Replica).Core()
				is := core.Status()
				if is != n.Seen {
					require.Equal(t, is, n.Seen, "%s: before event %d", name, e.ID)
				}
				last := checker.Observation{
					Node: n.ID, Boot: n.Boot, Incarnation: core.Incarnation(), Role: is.Role, Term: is.Term, Vote: is.Vote,
					Base: is.Base, BaseTerm: is.BaseTerm, LastIndex: is.LastIndex, Commit: is.Commit, Applied: is.Applied,
					DurableIndex: is.DurableIndex, DurableTerm: is.DurableHard.Term, DurableVote: is.DurableHard.Vote,
					Configuration: core.Configuration(), ConfigurationIndex: is.ConfigurationIndex,
					Changed: observe.Shown(n).Changed, Suffix: observe.Shown(n).Suffix,
				}
				require.Equal(t, last, *observe.Shown(n), "%s: before event %d", name, e.ID)
				looks++
			}
		}
		require.Equal(t, scenarios.Pass, f.Run(1, scenarios.Options{Each: each}).Verdict)
		require.NotZero(t, looks)
	}
}

// What is passed over, because it only goes on or says what was said before, would have changed nothing.
func TestThoroughRunsComeToTheSame(t *testing.T) {
	for _, name := range []string{"flow-control", "log-inconsistency", "membership-churn", "lease-reads", "mit-3c-figure-8-unreliable", "mit-3d-install-un-crash"} {
		f, err := scenarios.Load(name)
		require.NoError(t, err)
		for seed := range uint64(4) {
			var told [2][]uint64
			var known [2][]any
			var came [2]scenarios.Result
			for k := range came {
				o := scenarios.Options{Thorough: k == 1, Abstract: func(state uint64) { told[k] = append(told[k], state) }}
				o.AtEnd = func(r *scenarios.Run) {
					for _, n := range r.Watch().Nodes() {
						known[k] = append(known[k], observe.Remembered(n))
					}
				}
				came[k] = f.Run(seed, o)
				came[k].Wall = 0
			}
			require.Equal(t, came[1], came[0])
			require.Equal(t, told[1], told[0])
			require.Equal(t, known[1], known[0])
			require.NotEmpty(t, told[0])
		}
	}
}
