package subject

import (
	"errors"
	"time"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// errProbed ends the simulation that [Stepped.unimplemented] starts.
var errProbed = errors.New("the core was only created to inspect its methods")

// unimplemented creates one core in a scratch simulation and returns the features that it has no methods for. If New
// fails or panics, the first real run reports that.
func (s Stepped[M]) unimplemented() missingMethods {
	options := nodeenv.Options{
		Cluster:  1,
		Voters:   []raftdef.NodeID{1, 2, 3},
		Founders: []uint64{1, 2, 3},
		Timeouts: nodeenv.Timeouts{
			ElectionMin: 150 * time.Millisecond, ElectionMax: 300 * time.Millisecond, Heartbeat: 50 * time.Millisecond,
		},
	}
	options.SetDefaults(s.Variant)
	missing := missingMethods{}
	world := sim.New(sim.Config{})
	world.AddNode(func(id raftdef.NodeID, env nodeenv.Env) (nodeenv.Process, error) {
		n := newNode(id, env, options, s.ElectionTicks)
		if err := n.open(s.Storage, s.Machine); err != nil {
			return nil, err
		}
		core, err := s.New(&n.host)
		if err != nil {
			return nil, err
		}
		missing = missingFeatures(core)
		return nil, errProbed
	})
	world.RunUntil(0)
	if s.Blocking {
		missing[GroupCommit] = ""
	}
	return missing
}

// missingMethods maps each feature that a core does not implement to the result of [wrongSignatures].
type missingMethods map[string]string

func (m missingMethods) includes(feature string) bool {
	_, ok := m[feature]
	return ok
}

func missingFeatures[M any](core Core[M]) missingMethods {
	missing := missingMethods{}
	noteMissing[Changer](missing, core, Membership)
	noteMissing[Transferer](missing, core, Transfer)
	noteMissing[Compacter](missing, core, Snapshots)
	noteMissing[Explainer[M]](missing, core, NamedRPCs)
	noteMissing[Reader](missing, core, LeaseReads)
	return missing
}

func noteMissing[I any](missing missingMethods, core any, feature string) {
	if _, ok := core.(I); !ok {
		missing[feature] = wrongSignatures[I](core)
	}
}
