package server

import (
	"fmt"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/linux/kernel"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// Two servers that retry without a delay can cost hours of CPU time before a scenario's deadline passes. Such a storm
// is a long, fast series of small packets on one link that neither requests nor heartbeats account for.
const (
	stormPackets = 20_000
	// stormPacketSize excludes bulk transfers.
	stormPacketSize = 1024
	// stormInterval is the longest average time between packets.
	stormInterval = 5 * time.Millisecond
	// stormRatio is the least number of packets per client request or heartbeat interval.
	stormRatio = 100
	// maxStorms is the number of storms in a row on one link after which a run is too expensive to finish.
	maxStorms = 10
)

// traffic counts the packets from one peer, since a time at which clients had sent the given number of requests.
type traffic struct {
	since             time.Duration
	packets, requests int64
	// storms counts the storms that have directly preceded these packets.
	storms int
}

// add counts a packet. If that completes a storm, it returns the storm's packets, and otherwise 0.
func (t *traffic) add(now time.Duration, requests int64, timeouts raftdef.Timeouts) (packets int64) {
	if t.packets == 0 {
		t.since, t.requests = now, requests
	}
	t.packets++
	elapsed := now - t.since
	if elapsed < 2*timeouts.ElectionMax { // an election may still end it
		return 0
	}
	causes := requests - t.requests + int64(elapsed/max(timeouts.Heartbeat, time.Millisecond))
	if t.packets < max(causes*stormRatio, int64(elapsed/stormInterval)) {
		t.packets, t.storms = 0, 0
	}
	if t.packets < stormPackets {
		return 0
	}
	packets, t.packets = t.packets, 0
	t.storms++
	return packets
}

// checkStorm reports each storm to the progress check, which ends the run if they prove a livelock. Otherwise the
// servers work or might yet recover, so giving up is an error and no violation.
func (n *node) checkStorm(from raftdef.NodeID, m nodeenv.Message) {
	if p, ok := m.(*kernel.Packet); !ok || len(p.Data) == 0 || len(p.Data) >= stormPacketSize {
		return
	}
	requests := n.cluster.requests + n.machine.ServiceRequests()
	world, link := n.env.World(), &n.traffic[from]
	packets := link.add(world.Now(), requests, n.options.Timeouts)
	if packets == 0 {
		return
	}
	elapsed := (world.Now() - link.since).Round(time.Millisecond)
	world.Report(failure.RetryStorm, failure.Fields{Node: n.id, Peer: from, Count: uint64(packets), Duration: elapsed})
	if link.storms == maxStorms && !world.Stopped() {
		n.machine.Abort(fmt.Errorf("%v sent %d packets within %v, for the %dth time in a row; it seems to send in a tight "+
			"loop, which is too slow to simulate: add a delay between its retries", from, packets, elapsed, maxStorms))
	}
}
