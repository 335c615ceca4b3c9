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
	// callsPerReason is the number of calls on one link that a client request or a heartbeat interval accounts for.
	callsPerReason = 4
	// loopCalls is the excess that proves a loop. A node's calls to itself take almost no time, so they need more.
	loopCalls, selfLoopCalls = 128, 512
	// loopPeriod is the time after which the counts begin again, in election timeouts.
	loopPeriod = 8
)

// forwarding detects forwarding loops.
type forwarding struct {
	connections map[connectionKey]*connection
	// period numbers the periods from 1, and since is the start of the current one.
	period int
	since  time.Duration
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
	if f.period == 0 || world.Now()-f.since >= loopPeriod*timeouts.ElectionMax {
		f.restart(world.Now(), requests)
	}
	reasons := int64(retry.Stimuli(world.Now()-f.since, timeouts.Heartbeat, uint64(requests-f.requests[0])))
	if cycle := f.add(from, to.id, reasons); cycle != nil {
		world.Report(failure.ForwardingLoop, f.describe(cycle, port))
		f.restart(world.Now(), requests)
		return 0
	}
	return f.period
}

func (f *forwarding) restart(now time.Duration, requests int64) {
	f.period, f.since, f.requests = f.period+1, now, [2]int64{f.requests[1], requests}
	f.unanswered = map[fault.Link]int64{}
}

// answered takes back a call that was counted in a period.
func (f *forwarding) answered(from, to raftdef.NodeID, period int) {
	if period == f.period && period != 0 {
		f.unanswered[fault.Link{From: from, To: to}]--
	}
}

// add counts a call, and returns the nodes of a loop through its link, in the order of their calls, or nil.
func (f *forwarding) add(from, to raftdef.NodeID, reasons int64) []raftdef.NodeID {
	f.unanswered[fault.Link{From: from, To: to}]++
	limit := callsPerReason*reasons + loopCalls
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
