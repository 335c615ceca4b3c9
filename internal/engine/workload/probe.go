package workload

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/sim"
)

// The probe writes a key that no other client uses.
const (
	probeKey   = "probe"
	probeValue = "alive"
)

var probeMissedWrite = failure.Define(failure.Kind{
	Check: script.Linearizability, Code: "probe-missed-its-write", About: failure.Read,
	Detail: "key {key:q}: {text:q} was written and acknowledged, and then {other_text:q} was read",
	Rule:   "a read returns the latest acknowledged write",
})

// probe writes a value and reads it back. It asks its nodes in turn, and follows their hints.
type probe struct {
	w    *KeyValue
	host sim.ClientID
	// target is an index into nodes.
	nodes   []raft.NodeID
	target  int
	request kv.Request
	// began is when the current step began, and openings counts the sessions requested.
	began    time.Duration
	openings uint64
	// waiting is set while an attempt is unanswered, and rejected if the last one that ended was answered with an error.
	waiting, rejected, done bool
}

// Probe implements [Workload].
func (w *KeyValue) Probe(nodes []raft.NodeID) Probe {
	p := &probe{w: w, nodes: nodes}
	if p.host = w.World.AddHost(p); p.host == 0 {
		return nil
	}
	p.target = int(w.World.HostDraw(p.host, "first node", uint64(len(nodes))))
	p.begin(w.NewSession())
	w.World.WakeAt(p.host, w.World.Now())
	return p
}

// begin prepares the write, or opens a session first if session is 0.
func (p *probe) begin(session kv.SessionID) {
	if session == 0 {
		p.openings++
		p.request = kv.Request{Op: kv.Open, Seq: p.openings}
		return
	}
	p.request = kv.Request{Op: kv.Put, Session: session, Seq: 1, Key: probeKey, Value: probeValue}
}

// Wake implements [sim.Host]. Every step is idempotent, so it can be retried without a session.
func (p *probe) Wake() {
	if p.done {
		return
	}
	world := p.w.World
	p.rejected = p.rejected && !p.waiting
	p.waiting = true
	world.Request(p.host, p.nodes[p.target], &p.request)
	p.target = (p.target + 1) % len(p.nodes)
	world.WakeAt(p.host, world.Now()+p.w.Scenario.Cluster.ElectionTimeout.Min)
}

// Answered implements [sim.Host].
func (p *probe) Answered(from raft.NodeID, a *sim.Response) {
	if p.done || a.Session != p.request.Session || a.Seq != p.request.Seq {
		return // a late answer to an earlier step
	}
	again := p.w.World.Now()
	p.waiting, p.rejected = false, false
	switch {
	case a.Status == kv.OK && (p.request.Op != kv.CAS || a.Result.Swapped):
		if p.advance(from, a); p.done {
			return
		}
	case a.Status == kv.Expired:
		p.begin(0)
	case a.Status == kv.Invalid:
		p.w.rejectedAsInvalid(&p.request)
		return
	default:
		p.rejected = true
		if k := slices.Index(p.nodes, a.Leader); k >= 0 {
			p.target = k
		}
		again += max(p.w.Scenario.Cluster.Heartbeat, time.Millisecond)
	}
	p.w.World.WakeAt(p.host, again)
}

// advance moves on from a step that has succeeded.
func (p *probe) advance(from raft.NodeID, a *sim.Response) {
	w := p.w
	switch op := p.request.Op; {
	case op == kv.Open:
		p.begin(a.Opened)
	case op == kv.Get:
		p.done = true
		if a.Result.Value != probeValue && !w.mayBeStale(from, p.began) {
			w.Watch.Fail(probeMissedWrite,
				failure.Fields{Node: from, Key: probeKey, Text: probeValue, OtherText: a.Result.Value})
		}
	case op == kv.Put && w.neverServed(kv.CAS):
		p.request.Op, p.request.Expect = kv.CAS, probeValue
		p.request.Seq++
	case w.Capabilities.Has(capability.Reads):
		p.request = kv.Request{Op: kv.Get, Session: a.Session, Seq: a.Seq + 1, Key: probeKey}
	default:
		p.done = true
	}
	p.began = w.World.Now()
}

// Done implements [Probe].
func (p *probe) Done() bool { return p.done }

// Waiting implements [Probe].
func (p *probe) Waiting() (step string, rejected bool) {
	return map[kv.Op]string{kv.Open: "session", kv.Put: "write", kv.CAS: "cas", kv.Get: "read"}[p.request.Op], p.rejected
}
