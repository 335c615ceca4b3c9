package server

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"raftsim/internal/engine/retry"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// In a forwarding loop, each handler calls the next one and waits. Its evidence is a cycle of links, on each of which
// far more calls were read and left unanswered than clients and heartbeats can have caused. A busy cluster answers its
// calls, and a stuck one gets only as many as it has reasons.
const (
	// callsPerRequest is the number of calls on one link that a client request accounts for. A heartbeat interval
	// accounts for one.
	callsPerRequest = 4
	// loopCalls is the excess that proves a loop, if it builds up again an election timeout later. Once may be a set of
	// streams or long polls. A node's calls to itself take too little time for that wait, so they need a larger excess.
	loopCalls, selfLoopCalls = 64, 512
	// loopPeriod is the time after which the counts begin again unless one has an excess, in election timeouts.
	loopPeriod = 8
)

// forwarding detects forwarding loops.
type forwarding struct {
	connections map[connectionKey]*connection
	// period numbers the periods from 1, and since is the start of the current one.
	period int
	since  time.Duration
	// suspected is set if the previous period has ended with a cycle.
	suspected bool
	// requests holds the clients' total at the start of the previous period and of this one, because a request may
	// cause its calls a little later.
	requests [2]int64
	// unanswered counts the calls of this period on each link.
	unanswered map[fault.Link]int64
}

// called counts a call that a node has read, and reports a loop that it completes. It returns the period.
func (f *forwarding) called(from raftdef.NodeID, to *node, port uint16) int {
	world, timeouts := to.env.World(), to.options.Timeouts
	requests := to.cluster.requests + to.machine.ServiceRequests()
	explained := func() int64 {
		caused := callsPerRequest * uint64(requests-f.requests[0])
		return int64(retry.Stimuli(world.Now()-f.since, timeouts.Heartbeat, caused))
	}
	switch {
	case world.Now() < f.since:
		return 0
	case f.period == 0, world.Now()-f.since >= loopPeriod*timeouts.ElectionMax && f.most() <= explained():
		f.restart(world.Now(), requests, false)
	}
	switch cycle := f.add(from, to.id, explained()); {
	case cycle == nil:
		return f.period
	case len(cycle) > 1 && !f.suspected:
		f.restart(world.Now()+timeouts.ElectionMax, requests, true)
	default:
		world.Report(failure.ForwardingLoop, f.describe(cycle, port))
		f.restart(world.Now(), requests, false)
	}
	return 0
}

func (f *forwarding) restart(at time.Duration, requests int64, suspected bool) {
	f.period, f.since, f.requests = f.period+1, at, [2]int64{f.requests[1], requests}
	f.unanswered, f.suspected = map[fault.Link]int64{}, suspected
}

// most returns the highest count of any link.
func (f *forwarding) most() (most int64) {
	// determinism: the maximum does not depend on the order
	for _, count := range f.unanswered {
		most = max(most, count)
	}
	return most
}

// answered takes back a call that was counted in a period.
func (f *forwarding) answered(from, to raftdef.NodeID, period int) {
	if period == f.period && period != 0 {
		f.unanswered[fault.Link{From: from, To: to}]--
	}
}

// add counts a call, and returns the nodes of a loop through its link, in the order of their calls, or nil.
func (f *forwarding) add(from, to raftdef.NodeID, explained int64) []raftdef.NodeID {
	f.unanswered[fault.Link{From: from, To: to}]++
	limit := explained + loopCalls
	if from == to {
		limit += selfLoopCalls - loopCalls
	}
	var visited [sim.MaxNodes + 1]bool
	var follow func(path []raftdef.NodeID, next raftdef.NodeID) []raftdef.NodeID
	follow = func(path []raftdef.NodeID, next raftdef.NodeID) []raftdef.NodeID {
		switch {
		case visited[next] || f.unanswered[fault.Link{From: path[len(path)-1], To: next}] < limit:
			return nil
		case next == from:
			return path
		}
		visited[next] = true
		for id := range visited {
			if cycle := follow(append(slices.Clip(path), next), raftdef.NodeID(id)); cycle != nil {
				return cycle
			}
		}
		return nil
	}
	return follow([]raftdef.NodeID{from}, to)
}

func (f *forwarding) describe(cycle []raftdef.NodeID, port uint16) failure.Fields {
	fields := failure.Fields{Name: strconv.Itoa(int(port))}
	for i, id := range cycle {
		fields.Count += uint64(f.unanswered[fault.Link{From: id, To: cycle[(i+1)%len(cycle)]}])
	}
	fields.Voters = slices.Sorted(slices.Values(cycle))
	fields.Node = fields.Voters[0]
	fields.Text = fmt.Sprintf("%s made %d calls to each other", failure.List(fields.Voters), fields.Count)
	if len(cycle) == 1 {
		fields.Text = fmt.Sprintf("%v made %d calls to itself", fields.Node, fields.Count)
	}
	return fields
}
