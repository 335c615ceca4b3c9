package generate

import (
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// The activities that measure what timers cost. Each fault meets a cluster that has recovered from the previous one, so
// that the settings alone predict its outcome.
var (
	failoverSeries = activity{"failover-series", (*tour).repeatFailovers, (*tour).survivesLoss}
	steadyLeader   = activity{"steady-leader", (*tour).keepLeader, (*tour).survivesLoss}
)

const (
	// seriesLength is the number of faults in a series.
	seriesLength = 12
	// seriesPatience is the length of each, in rounds. It exceeds the longest failover that a campaign asks about.
	seriesPatience = 5
	// reconnection is the time that connections need after a fault, in addition to its length.
	reconnection = 2 * time.Second
)

// round bounds a timeout and an election, also for a Raft that doubles the lower end of the range.
func (t *tour) round() time.Duration { return max(t.election, 2*t.shortest) + 4*t.roundTrip }

// rest ends a fault of some length, and waits until the cluster has recovered.
func (t *tour) rest(fault time.Duration) {
	t.release()
	pause := 2 * t.round()
	if t.setup.Subject.Capabilities().Has(capability.Native) {
		pause = max(pause, fault+reconnection+t.round())
	}
	t.wait(t.setup.Subject.Capabilities().Startup + pause + t.upTo(t.shortest))
}

// takeAway removes a node in the nth way: a closed port, silence and a full queue lead to different code in its peers.
// A restart clears the state that a series builds up, so the crashes come last.
func (t *tour) takeAway(node script.Selector, n int) {
	switch forbids := t.fitter.forbids; {
	case n >= seriesLength*2/3 && !forbids(subject.FaultCrash):
		t.keep(script.Crash{Nodes: node})
	case n%3 == 2 && !forbids(subject.FaultPause):
		t.keep(script.Pause{Nodes: node})
	case !forbids(subject.FaultPartition):
		t.keep(script.Partition{Groups: []script.Selector{node, others}})
	default:
		t.remove(node)
	}
}

// repeatFailovers takes each leader away until it has a successor.
func (t *tour) repeatFailovers() {
	patience := seriesPatience * t.round()
	t.pick(leader)
	t.rest(0)
	for n := range seriesLength {
		t.takeAway(t.choose(leader), n)
		t.await(script.EventElected, all, patience)
		t.length -= patience / 3
		t.wait(2 * t.roundTrip)
		t.requests(2, 0)
		t.rest(patience)
	}
}

// keepLeader gives leaders no reason to fail: only one node is away, while the cluster is idle or busy. It ends with
// transfers that nothing obstructs.
func (t *tour) keepLeader() {
	length := 3 * t.round()
	t.pick(leader)
	t.rest(0)
	for n := range seriesLength {
		t.pick(leader)
		node := follower
		if n%4 == 3 { // the successor has to do without that node from the start
			node = leader
		}
		t.takeAway(t.choose(node), n)
		if n%2 == 0 {
			t.requests(min(int(2*length/t.heartbeat), 40), length/2)
		}
		t.wait(length)
		t.rest(length)
	}
	for n := 0; n < seriesLength/2 && t.canTransfer(); n++ {
		t.pick(leader)
		t.requests(3, t.roundTrip)
		t.wait(t.upTo(t.roundTrip))
		t.do(script.Transfer{To: follower})
		t.wait(2*t.round() + t.upTo(t.shortest))
	}
}
