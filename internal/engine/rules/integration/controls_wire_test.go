package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// tapped is the built-in Raft, which also shows its messages on the wire.
type tapped struct {
	*replica.Replica
	tap *wire.Tap
}

func (p tapped) WireTap() *wire.Tap { return p.tap }

func (p tapped) Receive(from raftdef.NodeID, m nodeenv.Message) {
	p.tap.Delivered(onWire(m))
	p.Replica.Receive(from, m)
}

func onWire(message nodeenv.Message) *wire.Message {
	m := message.(*raftdef.Message)
	converted, _ := wire.Convert(m, false) // elections and appends always convert
	converted.From, converted.To = m.From, m.To
	return &converted
}

type tappedEnv struct {
	nodeenv.Env
	tap *wire.Tap
}

func (e tappedEnv) Send(to raftdef.NodeID, m nodeenv.Message) {
	e.tap.Sent(onWire(m))
	e.Env.Send(to, m)
}

func TestStateReplacesTheWireOnlyWithLogs(t *testing.T) {
	const roles = capability.Roles | capability.Terms | capability.RPCs
	for i, c := range []struct {
		have                 capability.Capability
		hidesVoters, counted bool
	}{
		{capability.Wire, false, true},
		{capability.Wire, true, false},
		{capability.Wire | roles, true, false},
		{capability.Wire | roles | capability.Logs, true, true},
		{roles, true, true},
	} {
		dialect := &wire.Dialect{Joins: c.hidesVoters}
		for kind := range dialect.Fields {
			dialect.Fields[kind] = wire.HasTerm | wire.HasOK | wire.HasIndex
		}
		tap := wire.NewTap(dialect)
		caps := &capability.Set{Have: c.have, WireRules: map[string]capability.Gap{"minority-leader": {}}}
		under := &subject.Subject{Name: "tapped", Declared: caps}
		under.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			p, err := replica.New(o)(id, tappedEnv{env, tap})
			r, _ := p.(*replica.Replica)
			return tapped{r, tap}, err
		}
		e := run(t, "rules/"+rule.MajorityElects, 1, scenarios.Options{Subject: under}).Rules[0]
		require.Equal(t, c.counted, e.Total() > 0, "%d: %s", i, &e)
	}
}

// loyal is a node whose timers stop while it follows a leader.
type loyal struct{ *replica.Replica }

func (p loyal) Timer(id nodeenv.TimerID) {
	if s := p.Core().Status(); s.Role != raftdef.Follower || s.Leader == raftdef.None {
		p.Replica.Timer(id)
	}
}

func TestMissingFailoverEndsTheTrials(t *testing.T) {
	o := scenarios.Options{Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		r, _ := p.(*replica.Replica)
		return loyal{r}, err
	}}
	e := run(t, "rules/"+rule.HigherTerm, 1, o).Rules[0]
	require.Equal(t, "no follower campaigns without a leader (progress/no-campaign)", e.String())
	require.False(t, e.NeedsMoreSeeds())
}
