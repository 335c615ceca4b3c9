package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Messages that come faster than a line takes them wait for their turn.
func TestBandwidthQueuesMessagesUp(t *testing.T) {
	l := steady(ms)
	l.Bandwidth = 1000 // a note has 10 bytes
	s := newStage(t, 2, sim.Config{Seed: 1, Link: l})
	var at []time.Duration
	s.actor(2).received = func(raftdef.NodeID, sim.Message) { at = append(at, s.Now()) }
	for range 3 {
		s.say(1, 2)
	}
	s.At(100*ms, func() { s.say(1, 2) })
	s.RunUntil(time.Second)
	require.Equal(t, []time.Duration{11 * ms, 21 * ms, 31 * ms, 111 * ms}, at)
}

// Chances that are for some messages leave the others alone.
func TestSomeMessagesAreLost(t *testing.T) {
	for name, c := range map[string]struct {
		some sim.Some
		lost bool
	}{
		"larger than":          {sim.Some{Above: 9, Loss: sim.Certain}, true},
		"as large as":          {sim.Some{Above: 10, Loss: sim.Certain}, false},
		"of that name":         {sim.Some{Names: "Letter Note", Loss: sim.Certain}, true},
		"of a longer name":     {sim.Some{Names: "NoteReply", Loss: sim.Certain}, false},
		"of that name, larger": {sim.Some{Names: "Note", Above: 10, Loss: sim.Certain}, false},
	} {
		t.Run(name, func(t *testing.T) {
			l := steady(ms)
			l.Some = c.some
			s := newStage(t, 2, sim.Config{Seed: 1, Link: l})
			heard := s.heard(2)
			s.say(1, 2)
			s.RunUntil(time.Second)
			require.Equal(t, c.lost, len(*heard) == 0)
			s.eachReleasedOnce()
		})
	}
}

type emptyNote struct{ note }

func (*emptyNote) Size() int { return 0 }

func TestNameSelectsAnEmptyMessage(t *testing.T) {
	l := steady(ms)
	l.Some = sim.Some{Names: "Note", Loss: sim.Certain}
	s := newStage(t, 2, sim.Config{Seed: 1, Link: l})
	s.actor(2).received = func(raftdef.NodeID, sim.Message) { t.Error("the message was not lost") }
	s.actor(1).env.Send(2, &emptyNote{})
	s.RunUntil(time.Second)
	require.EqualValues(t, 1, s.Counters().Lost)
}

// A cut or a hold can be of some messages, what is on its way included.
func TestSomeMessagesAreKeptBack(t *testing.T) {
	s := newStage(t, 2, sim.Config{Seed: 1, Link: steady(ms)})
	heard := s.heard(2)
	others := s.CutSome(1, 2, "Letter")
	s.say(1, 2)
	s.RunUntil(10 * ms)
	require.Len(t, *heard, 1, "others pass")
	s.Undo(others)

	s.say(1, 2)
	cut := s.CutSome(1, 2, "Letter Note")
	s.say(1, 2)
	s.RunUntil(20 * ms)
	require.Len(t, *heard, 1)
	require.True(t, s.Connected(1, 2))
	require.True(t, s.Undo(cut))

	hold := s.HoldSome(1, 2, "Note")
	s.HoldSome(1, 2, "Letter")
	s.say(1, 2)
	s.RunUntil(30 * ms)
	require.Len(t, *heard, 1)
	require.EqualValues(t, 1, s.Held(1, 2))
	require.True(t, s.Undo(hold))
	s.RunUntil(40 * ms)
	require.Len(t, *heard, 2)
	s.eachReleasedOnce()
}

// Clients can be cut off from a node, each direction on its own.
func TestClientsAreCutOffFromANode(t *testing.T) {
	s := newStage(t, 2, sim.Config{Seed: 1, ClientLink: steady(ms)})
	asked := 0
	for id := raftdef.NodeID(1); id <= 2; id++ {
		a := s.actor(id)
		a.request = func(c sim.ClientID, r *kv.Request) {
			asked++
			a.env.Answer(c, &sim.Response{Seq: r.Seq, Status: kv.OK})
		}
	}
	c := &client{}
	id := s.AddHost(c)
	ask := func(to raftdef.NodeID) (reached, answered bool) {
		a, b := asked, len(c.answers)
		s.Request(id, to, &kv.Request{Seq: 1})
		s.RunUntil(s.Now() + 10*ms)
		return asked > a, len(c.answers) > b
	}
	require.Equal(t, [2]bool{true, true}, both(ask(1)))
	up := s.CutClients(raftdef.None, 1)
	require.Equal(t, [2]bool{false, false}, both(ask(1)))
	require.Equal(t, [2]bool{true, true}, both(ask(2)), "the other node is reached")
	require.True(t, s.Undo(up))
	s.CutClients(1, raftdef.None)
	require.Equal(t, [2]bool{true, false}, both(ask(1)), "it hears them, and they do not hear it")
	require.True(t, s.Heal())
	require.Equal(t, [2]bool{true, true}, both(ask(1)))
}

func both(a, b bool) [2]bool { return [2]bool{a, b} }
