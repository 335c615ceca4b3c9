package shrink_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

const busy = `
name: busy
about: Clients are served.
duration: 2s
clients: {count: 3, rate: 30/s}
timeline:
  - during: 500ms..900ms
    cut: {from: n2, to: n3}
expect:
  - during: 1s..2s
    commits: ">= 20"
`

// What fails whatever the core shows nothing of the fault: without clients nothing is committed by any.
func TestWhatFailsWhateverTheCoreIsNotKept(t *testing.T) {
	_, err := shrink.Shrink(parse(t, busy), 1, shrink.Options{Run: scenariotest.Deaf})
	require.ErrorContains(t, err, "without its faults too")

	asked := 0
	sound := func(text []byte, seed uint64) (bool, error) {
		asked++
		return shrink.Sound(text, seed)
	}
	m, err := shrink.Shrink(parse(t, busy), 1, shrink.Options{Run: scenariotest.Deaf, Sound: sound})
	require.NoError(t, err)
	require.NotZero(t, asked)
	require.Equal(t, script.CountsHold, m.Result.Property)
	require.Empty(t, m.Scenario.About, "it is not true any more")
	require.True(t, m.Sound)
	require.Contains(t, string(m.Format()), "# The unmutated Raft passes it.\n")
	require.NotZero(t, m.Scenario.Clients.Count)
	require.LessOrEqual(t, len(m.Scenario.Timeline), 1)
	f := certified(t, m, scenariotest.Deaf)
	res := f.Run(m.Seeds[0].First, scenarios.Options{})
	require.Equal(t, scenarios.ExpectedViolation, res.Property, res.Line())
}

// Of another Raft's failure a case is kept that is not asking too much of any: raftsim's own passes it.
func TestTheShippedRaftIsAskedAboutOthers(t *testing.T) {
	other := scenarios.Options{Subject: &subject.Subject{Name: "deaf", Version: "1", Boot: scenariotest.Deaf.Boot}}
	m, err := shrink.Shrink(parse(t, busy), 1, shrink.Options{Run: other, Sound: shrink.Sound})
	require.NoError(t, err)
	require.True(t, m.Sound)
	require.NotZero(t, m.Scenario.Clients.Count)
	require.Equal(t, "deaf 1", m.Scenario.Subject)
	require.Contains(t, string(m.Format()), "# raftsim's own Raft passes it.\n")
}

// Of a run that a sound core fails as well, and of invariants, it is not asked again.
func TestASoundCoreIsAskedWhereItCanTell(t *testing.T) {
	calls := 0
	no := func([]byte, uint64) (bool, error) { calls++; return false, nil }
	m, err := shrink.Shrink(parse(t, noisy), 3, shrink.Options{Sound: no})
	require.NoError(t, err)
	require.False(t, m.Sound)
	require.Equal(t, 1, calls)

	m, err = shrink.Shrink(parse(t, noisy), 2, shrink.Options{Run: deserting(), Sound: no})
	require.NoError(t, err)
	require.Equal(t, script.NoPanic, m.Result.Property)
	require.Equal(t, 1, calls)

	gone := errors.New("nobody answers")
	calls = 0
	_, err = shrink.Shrink(parse(t, busy), 1, shrink.Options{Run: scenariotest.Deaf, Sound: func([]byte, uint64) (bool, error) {
		if calls++; calls > 3 {
			return false, gone
		}
		return true, nil
	}})
	require.ErrorIs(t, err, gone)

	_, err = shrink.Sound([]byte("name: x\n"), 1)
	require.Error(t, err)
}

// A count that fails the other way is another failure: too many elections are not too few.
func TestACountFailsTheSameWay(t *testing.T) {
	const text = `
name: churn
duration: 3s
network: {latency: 1ms..10ms}
timeline:
  - repeat: 5
    every: 300ms
    timeline:
      - at: 1s
        timeout: all
expect:
  - during: 900ms..3s
    elections: "== 1"
    commits: ">= 1"
`
	m, err := shrink.Shrink(parse(t, text), 1, shrink.Options{})
	require.NoError(t, err)
	require.Regexp(t, `^expected elections == 1 .*but there were [2-9]$`, m.Result.Detail)
	certified(t, m, scenarios.Options{})
}

// What a partition kept from happening could happen without it: a cluster that never elects a leader is no smaller case of that.
func TestACountThatIsTooLowKeepsItsFault(t *testing.T) {
	const text = `
name: cut-off
duration: 10s
cluster: {nodes: 5}
clients: {count: 4, rate: 50/s}
timeline:
  - during: 2s..5s
    partition: [[leader], rest]
expect:
  - always: safety
  - during: 2s..2.3s
    commits: ">= 1"
`
	original := parse(t, text)
	m, err := shrink.Shrink(original, failingSeed(t, original, scenarios.Options{}), shrink.Options{})
	require.NoError(t, err)
	f := parse(t, string(m.Format()))
	require.NotZero(t, f.Scenario.Clients.Count)
	r := f.Run(m.Seeds[0].First, scenarios.Options{})
	require.Equal(t, script.CountsHold, r.Property)
	require.NotZero(t, r.Elections)
	require.True(t, slices.ContainsFunc(f.Scenario.Timeline, func(e script.Entry) bool {
		_, ok := e.Action.(script.Partition)
		return ok
	}), string(m.Format()))

	// Nor is one in which nobody has a majority to talk to.
	var quorate bool
	f.Run(m.Seeds[0].First, scenarios.Options{StopAt: 2299 * time.Millisecond, AtEnd: func(r *scenarios.Run) { quorate = r.Watch().Quorate() }})
	require.True(t, quorate, string(m.Format()))
}
