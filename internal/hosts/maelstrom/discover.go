package maelstrom

import (
	"slices"
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Parameters of the trial runs that discover a program's profile.
const (
	trialNodes    = 3
	trialSeeds    = 3
	trialInterval = 100 * time.Millisecond
	trialLimit    = 15 * time.Second
	trialTimeout  = 150 * time.Millisecond
	// trialSlow is longer than a failover takes with the timeouts in the trial's init message.
	trialSlow = 3 * trialTimeout
)

// discover adds the features that the program declares in init_ok. A program that declares none was not written for
// raftsim. If its failovers are consistently slow, the fastest one is taken as its election timeout, unless the profile
// states one. Failures are left for the first real run to report.
func (p *Profile) discover(start Start) {
	fastest := trialLimit
	for seed := range uint64(trialSeeds) {
		declared, failover := runTrial(*p, start, seed)
		p.Features = slices.Concat(p.Features, declared)
		if failover < trialSlow {
			return
		}
		fastest = min(fastest, failover)
	}
	p.Timing.ElectionMin = fastest
}

// trial is a small cluster with one client.
type trial struct {
	world  *sim.World
	nodes  []*Node
	client sim.ClientID
	now    time.Duration
	// round identifies the writes that count, and written is set when one of them has succeeded.
	round   uint64
	written bool
}

// runTrial returns the declared features, and the longest wait for a write while one node at a time is paused. The
// wait is 0 if it is not needed or cannot be measured.
func runTrial(profile Profile, start Start, seed uint64) (declared []string, failover time.Duration) {
	t := newTrial(profile, start, seed)
	defer t.world.Close()
	for len(t.nodes) < trialNodes || slices.ContainsFunc(t.nodes, func(n *Node) bool { return !n.initialized }) {
		if !t.step() || t.now > trialLimit {
			return nil, 0
		}
	}
	if declared = t.nodes[0].declared; declared != nil || profile.Timing.Fixed() {
		return declared, 0
	}
	if _, ok := t.write(); !ok {
		return nil, 0
	}
	for id := raftdef.NodeID(1); id <= trialNodes && failover < trialSlow; id++ {
		t.world.Pause(id)
		waited, ok := t.write()
		if !ok {
			return nil, 0
		}
		failover = max(failover, waited)
		t.world.Resume(id)
	}
	return nil, failover
}

func newTrial(profile Profile, start Start, seed uint64) *trial {
	link := sim.Link{Latency: sim.Range{Min: time.Millisecond, Max: 2 * time.Millisecond}}
	t := &trial{world: sim.New(sim.Config{Seed: seed, Link: link, ClientLink: link})}
	options := nodeenv.Options{
		Timeouts: nodeenv.Timeouts{ElectionMin: trialTimeout, ElectionMax: 2 * trialTimeout, Heartbeat: trialTimeout / 3},
	}
	for id := raftdef.NodeID(1); id <= trialNodes; id++ {
		options.Voters = append(options.Voters, id)
		t.world.AddNode(func(id raftdef.NodeID, env nodeenv.Env) (nodeenv.Process, error) {
			p, err := start(Config{ID: id, Env: env, Options: options, Profile: profile})
			if err == nil {
				t.nodes = append(t.nodes, p.protocol())
			}
			return p, err
		})
	}
	t.client = t.world.AddHost(t)
	return t
}

// step advances time and reports whether all nodes are still alive.
func (t *trial) step() bool {
	t.now += trialInterval
	t.world.RunUntil(t.now)
	return t.world.Failure() == nil
}

// write sends a write to every running node until one succeeds.
func (t *trial) write() (waited time.Duration, ok bool) {
	t.round++
	t.written = false
	for ; waited < trialLimit; waited += trialInterval {
		for id := raftdef.NodeID(1); id <= trialNodes; id++ {
			if !t.world.Paused(id) {
				t.world.Request(t.client, id, &kv.Request{Seq: t.round, Op: kv.Put, Key: "k1", Value: "trial"})
			}
		}
		if !t.step() || t.written {
			break
		}
	}
	return waited, t.written
}

// Wake implements [sim.Host].
func (*trial) Wake() {}

// Answered implements [sim.Host].
func (t *trial) Answered(_ raftdef.NodeID, r *sim.Response) {
	t.written = t.written || r.Status == kv.OK && r.Seq == t.round
}
