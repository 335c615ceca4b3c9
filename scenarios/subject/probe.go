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
func (s Stepped[M]) unimplemented() []string {
	options := nodeenv.Options{
		Cluster:  1,
		Voters:   []raftdef.NodeID{1, 2, 3},
		Founders: []uint64{1, 2, 3},
		Timeouts: nodeenv.Timeouts{
			ElectionMin: 150 * time.Millisecond, ElectionMax: 300 * time.Millisecond, Heartbeat: 50 * time.Millisecond,
		},
	}
	var missing []string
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
		missing = append(missing, GroupCommit)
	}
	return missing
}

func missingFeatures[M any](core Core[M]) []string {
	var missing []string
	if _, ok := core.(Changer); !ok {
		missing = append(missing, Membership)
	}
	if _, ok := core.(Transferer); !ok {
		missing = append(missing, Transfer)
	}
	if _, ok := core.(Compacter); !ok {
		missing = append(missing, Snapshots)
	}
	if _, ok := core.(Explainer[M]); !ok {
		missing = append(missing, NamedRPCs)
	}
	if _, ok := core.(Reader); !ok {
		missing = append(missing, LeaseReads)
	}
	return missing
}
