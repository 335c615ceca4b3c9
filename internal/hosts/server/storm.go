package server

import (
	"fmt"
	"time"

	"raftsim/internal/linux/kernel"
	"raftsim/raft"
	"raftsim/raft/replica"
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
)

// traffic counts the packets from one peer, since a time at which clients had sent the given number of requests.
type traffic struct {
	since             time.Duration
	packets, requests int64
}

// add counts a packet, and returns an error if it completes a storm.
func (t *traffic) add(now time.Duration, requests int64, timeouts raft.Timeouts) error {
	if t.packets == 0 {
		t.since, t.requests = now, requests
	}
	t.packets++
	elapsed := now - t.since
	if elapsed < 2*timeouts.ElectionMax { // an election may still end it
		return nil
	}
	causes := requests - t.requests + int64(elapsed/max(timeouts.Heartbeat, time.Millisecond))
	if t.packets < max(causes*stormRatio, int64(elapsed/stormInterval)) {
		t.packets = 0
	}
	if t.packets < stormPackets {
		return nil
	}
	return fmt.Errorf("%d packets within %v", t.packets, elapsed.Round(time.Millisecond))
}

// checkStorm aborts a run that is too expensive to finish. That is no violation, since the servers might yet recover.
func (n *node) checkStorm(from raft.NodeID, m replica.Message) {
	if p, ok := m.(*kernel.Packet); !ok || len(p.Data) == 0 || len(p.Data) >= stormPacketSize {
		return
	}
	requests := n.cluster.requests + n.machine.ServiceRequests()
	if err := n.traffic[from].add(n.env.World().Now(), requests, n.options.Timeouts); err != nil {
		n.machine.Abort(fmt.Errorf("%v sent %w; it seems to retry in a tight loop, which is too slow to simulate", from, err))
	}
}
