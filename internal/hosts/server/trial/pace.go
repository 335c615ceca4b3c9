package trial

import (
	"time"

	"raftsim/internal/hosts/server"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file finds out how slow a network, and how early a fault, a server can be expected to cope with.

const (
	// deadlineShare is the ratio of an RPC's deadline to the latency that fits it. A call on a new connection takes
	// three round trips.
	deadlineShare = 10
	// slowLatency is twice the longest base latency of a generated scenario.
	slowLatency = 60 * time.Millisecond
	// minLatency is the latency of the start-up check itself.
	minLatency = time.Millisecond
	// probeRounds bounds the wait for an election, in election timeouts.
	probeRounds = 12
)

// measureLatency finds the longest latency that the server's RPC deadlines allow for. gRPC states them in each call.
// Otherwise they show only in whether an election succeeds on slow links.
func (u *Trial) measureLatency() {
	if u.found.Protocol == nil {
		return
	}
	if deadline := u.decoder.ShortestDeadline(); deadline > 0 {
		if limit := max(server.Rounded(deadline)/deadlineShare, minLatency); limit < slowLatency/2 {
			u.found.MaxLatency = limit
			u.detailf("RPC deadline: %v, so generated scenarios have at most %v of latency", server.Rounded(deadline), limit)
		}
		return
	}
	if !u.found.Timing.Fixed() || u.file.StartupNodes() < 3 {
		return
	}
	for latency := slowLatency; latency >= 2*minLatency; latency /= 3 {
		elected, ok := u.electsWith(latency)
		if elected && latency < slowLatency {
			u.found.MaxLatency = server.Rounded(latency / 2)
			u.found.Notef("elections fail on slow links, so generated scenarios have at most %v of latency",
				u.found.MaxLatency)
		}
		if elected || !ok {
			return
		}
	}
	// It does not replace its leader on fast links either, which is for the scenarios to report.
}

// electsWith isolates the leader on links of a given latency, and reports whether another node takes over. ok is false
// if the cluster was not working beforehand.
func (u *Trial) electsWith(latency time.Duration) (elected, ok bool) {
	w, begun := &u.stopwatch, u.world.Now()
	if !u.await(func() bool { return w.followed(max(begun, w.lastCampaign)) }) {
		return false, false
	}
	old, usual := w.leader, u.world.Link(1, 2)
	u.setLinks(sim.Link{Latency: sim.Range{Min: latency, Max: latency}})
	cut := u.world.Partition([][]raftdef.NodeID{{old}})
	u.Within(probeRounds*u.found.Timing.ElectionMax, func() bool { return w.leader != old })
	u.world.Undo(cut)
	u.setLinks(usual)
	return w.leader != old, !u.world.Stopped()
}

func (u *Trial) setLinks(link sim.Link) {
	for from := raftdef.NodeID(1); from <= u.stopwatch.nodes; from++ {
		for to := raftdef.NodeID(1); to <= u.stopwatch.nodes; to++ {
			if from != to {
				u.world.SetLink(from, to, link)
			}
		}
	}
}
