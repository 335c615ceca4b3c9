package maelstrom

import (
	"slices"
	"time"

	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
	"raftsim/sim"
)

// Parameters of the fault-free trial runs that discover a program's profile.
const (
	trialNodes    = 3
	trialSeeds    = 3
	trialInterval = 50 * time.Millisecond
	trialLimit    = 30 * time.Second
	trialTimeout  = 150 * time.Millisecond
	// trialSlow is longer than an election takes with the timeouts in the trial's init message.
	trialSlow = 3 * trialTimeout
)

// discover adds the features that the program declares. If the profile states no timeouts and the program is
// consistently too slow to be using those in init, the time to its first write becomes its election timeout.
// Failures are left for the first real run to report.
func (p *Profile) discover(start Start) {
	fastest := trialLimit
	for seed := range uint64(trialSeeds) {
		t := runTrial(*p, start, seed)
		if seed == 0 && len(t.nodes) > 0 {
			p.Features = slices.Concat(p.Features, t.nodes[0].declared)
		}
		if p.Timing.Fixed() || !t.written || t.waited < trialSlow {
			return
		}
		fastest = min(fastest, t.waited)
	}
	p.Timing.ElectionMin = fastest
}

// trial is a client that writes to every node until one write succeeds.
type trial struct {
	nodes   []*Node
	written bool
	// waited is the time since all nodes replied to init.
	waited time.Duration
}

func (*trial) Wake() {}

func (t *trial) Answered(_ raft.NodeID, r *sim.Response) { t.written = t.written || r.Status == kv.OK }

func runTrial(profile Profile, start Start, seed uint64) *trial {
	t := &trial{}
	link := sim.Link{Latency: sim.Range{Min: time.Millisecond, Max: 2 * time.Millisecond}}
	world := sim.New(sim.Config{Seed: seed, Link: link, ClientLink: link})
	defer world.Close()
	options := replica.Options{
		Timeouts: replica.Timeouts{ElectionMin: trialTimeout, ElectionMax: 2 * trialTimeout, Heartbeat: trialInterval},
	}
	for id := raft.NodeID(1); id <= trialNodes; id++ {
		options.Voters = append(options.Voters, id)
		world.AddNode(func(id raft.NodeID, env replica.Env) (replica.Process, error) {
			p, err := start(Config{ID: id, Env: env, Options: options, Profile: profile})
			if err == nil {
				t.nodes = append(t.nodes, p.protocol())
			}
			return p, err
		})
	}
	client := world.AddHost(t)
	for now := trialInterval; now <= trialLimit; now += trialInterval {
		world.RunUntil(now)
		if t.written || world.Failure() != nil {
			break
		}
		if slices.ContainsFunc(t.nodes, func(n *Node) bool { return !n.initialized }) {
			continue
		}
		if profile.Timing.Fixed() {
			break
		}
		t.waited += trialInterval
		for _, id := range options.Voters {
			world.Request(client, id, &kv.Request{Op: kv.Put, Key: "k1", Value: "trial"})
		}
	}
	return t
}
