package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/sim"
)

func TestAWorldThatGetsNowhereEnds(t *testing.T) {
	for _, step := range []bool{false, true} {
		s := newStage(t, 1, sim.Config{})
		s.Patience(1000, 1000)
		s.actor(1).timer = func(sim.TimerID) { s.actor(1).env.SetTimer(0, 0) } // again at once, for ever
		s.FireTimer(1, 0)
		if step {
			for s.Step() {
			}
		} else {
			s.RunUntil(time.Hour)
		}
		require.Equal(t, sim.FailureEndless, s.Failure().Kind)
		require.Equal(t, raftdef.None, s.Failure().Node)
		require.ErrorContains(t, s.Failure(), "events happened within 1ms")
		require.Less(t, s.Event(), sim.EventID(3000))
	}
}

func TestAWorldWhoseMessagesMultiplyEnds(t *testing.T) {
	s := newStage(t, 2, sim.Config{Link: sim.Link{Latency: sim.Range{Min: time.Second, Max: time.Second}}})
	s.Patience(1000, 5000)
	s.actor(1).timer = func(sim.TimerID) {
		for range 10 {
			s.say(1, 2)
		}
		s.actor(1).env.SetTimer(0, s.Now()+time.Millisecond)
	}
	s.FireTimer(1, 0)
	s.RunUntil(time.Hour)
	require.Equal(t, sim.FailureEndless, s.Failure().Kind)
	require.ErrorContains(t, s.Failure(), "messages are in flight")
}

func TestManyEventsThatGetSomewhereAreNoReasonToEnd(t *testing.T) {
	s := newStage(t, 1, sim.Config{})
	s.Patience(1000, 1000)
	fired := 0
	s.actor(1).timer = func(sim.TimerID) {
		if fired++; fired < 20_000 {
			s.actor(1).env.SetTimer(0, s.Now()+10*time.Microsecond)
		}
	}
	s.FireTimer(1, 0)
	s.RunUntil(time.Hour)
	require.Nil(t, s.Failure())
	require.Equal(t, 20_000, fired)
}
