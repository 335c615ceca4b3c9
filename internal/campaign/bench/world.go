package bench

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// The timings of all workloads, as in the scenarios below.
const (
	heartbeat   = 10 * time.Millisecond
	electionMin = 100 * time.Millisecond
	electionMax = 200 * time.Millisecond
)

// Append batching delays of the load workloads.
const (
	batched   = 5 * time.Millisecond
	unbatched = time.Duration(0)
)

// world returns a scenario with those timings and further expectations. Nodes keep 10,000 to 20,000 log entries.
func world(nodes int, duration, batchDelay time.Duration, expect string) (scenarios.File, error) {
	return scenarios.Parse("bench.yaml", fmt.Appendf(nil, `
name: bench
duration: %v
cluster:
  nodes: %d
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  batch_delay: %v
  snapshot_every: 10000
  snapshot_keep: 10000
  segment_bytes: 256KiB
network: {latency: 1ms..10ms}
timeline: []
expect:
  - always: safety
%s`, duration, nodes, batchDelay, expect))
}

// play runs a scenario as it is and wants it to pass.
func play(m *meter, f scenarios.File, seed uint64, o scenarios.Options) error {
	m.start()
	r := f.Run(seed, o)
	m.stop()
	if r.Verdict != scenarios.Pass {
		return errors.New(r.Line())
	}
	m.virtual, m.events, m.commits = r.Virtual, r.Events, r.Commits
	return nil
}

const idleHours = 5

func runIdle(nodes int) func(*meter) error {
	return func(m *meter) error {
		f, err := world(nodes, idleHours*time.Hour, batched, "")
		if err != nil {
			return err
		}
		if err := play(m, f, 1, scenarios.Options{}); err != nil {
			return err
		}
		m.commits = 0 // a no-op is not what is measured
		return nil
	}
}

const loadProposals = 1_000_000

// runLoad sends one request per millisecond without waiting for responses.
func runLoad(nodes int, batchDelay time.Duration) func(*meter) error {
	return func(m *meter) error {
		f, err := world(nodes, loadProposals*time.Millisecond+2*time.Second, batchDelay, "  - by: 1s\n    leader: elected\n")
		if err != nil {
			return err
		}
		p := &proposer{request: kv.Request{Session: 1, Op: kv.Put, Key: "k", Value: strings.Repeat("v", 16)}}
		err = play(m, f, 1, scenarios.Options{Start: p.start})
		if err == nil && p.answered < loadProposals {
			err = fmt.Errorf("%d of %d proposals were answered", p.answered, loadProposals)
		}
		return err
	}
}

// proposer is a client that does not wait.
type proposer struct {
	world    *sim.World
	id       sim.ClientID
	leader   raftdef.NodeID
	request  kv.Request
	answered uint64
	refused  uint64
	// distinct has every request write a key of its own.
	distinct bool
}

func (p *proposer) start(w *sim.World) {
	p.world, p.leader = w, 1
	p.id = w.AddHost(p)
	w.SetClientLink(sim.Link{})
	w.WakeAt(p.id, time.Second)
}

// Wake implements sim.Host.
func (p *proposer) Wake() {
	p.request.Seq++
	if p.distinct {
		p.request.Key = strconv.FormatUint(p.request.Seq, 36)
	}
	p.world.Request(p.id, p.leader, &p.request)
	if p.request.Seq-p.refused == loadProposals {
		return
	}
	p.world.WakeAt(p.id, p.world.Now()+time.Millisecond)
}

// Answered implements sim.Host.
func (p *proposer) Answered(from raftdef.NodeID, a *sim.Response) {
	if a.Status == kv.OK {
		p.answered++
		return
	}
	p.refused++
	if a.Leader != raftdef.None {
		p.leader = a.Leader
	}
}

// The names of the frozen scenarios in scenarios/bench.
const (
	chaos5     = "bench/chaos-5"
	chaos5Full = "bench/chaos-5-full"
)

const chaosSeeds = 300

// runChaos runs the first seeds of a scenario file.
func runChaos(name string) func(*meter) error {
	return func(m *meter) error {
		f, err := scenarios.Load(name)
		if err != nil {
			return err
		}
		return hunt(m, f, chaosSeeds)
	}
}

const swarmSeeds = 2000

// runSwarm runs generated scenarios.
func runSwarm(m *meter) error {
	f, err := scenarios.Load(scenarios.FuzzRandom)
	if err != nil {
		return err
	}
	return hunt(m, f, swarmSeeds)
}

// hunt runs the first seeds of a file, all of which have to pass.
func hunt(m *meter, f scenarios.File, seeds uint64) error {
	m.start()
	for seed := uint64(1); seed <= seeds; seed++ {
		r := f.Run(seed, scenarios.Options{})
		if r.Verdict != scenarios.Pass {
			return fmt.Errorf("seed %d: %s", seed, r.Line())
		}
		m.virtual += r.Virtual
		m.events += r.Events
		m.commits += r.Commits
		m.seeds++
	}
	m.stop()
	return nil
}
