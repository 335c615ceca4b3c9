package server

import (
	"slices"
	"time"

	"raftsim/internal/hosts/native"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
)

// backlogSpread is the time over which a resumed server notices its waiting requests.
const backlogSpread = time.Millisecond

// backlog is the input that arrived during a pause. A real process finds all its sockets ready at once and serves them
// in any order, so the seed picks the order instead of the arrival times.
type backlog struct {
	machine   *native.Host
	resumedAt time.Duration
	// peers holds the packets of each sender, which stay in order. They are delivered once due is set.
	peers []peerPackets
	due   bool
}

type peerPackets struct {
	from    raftdef.NodeID
	packets []nodeenv.Message
}

// ResumedAt is called by the simulator at the end of a pause, before it delivers the waiting input.
func (n *node) ResumedAt(now time.Duration) { n.backlog.resumedAt = now }

func (b *backlog) resuming() bool {
	return b.resumedAt > 0 && b.resumedAt == b.machine.Env.World().Now()
}

func (b *backlog) deferRequest(send func()) {
	b.machine.Kernel.After(time.Duration(b.machine.Env.Draw("backlog request", uint64(backlogSpread))), send)
}

func (b *backlog) deferPacket(from raftdef.NodeID, packet nodeenv.Message) {
	if b.peers == nil {
		delay := time.Duration(b.machine.Env.Draw("backlog packets", uint64(2*backlogSpread)))
		b.machine.Kernel.After(delay, func() { b.due = true })
	}
	i := slices.IndexFunc(b.peers, func(p peerPackets) bool { return p.from == from })
	if i < 0 {
		i = len(b.peers) - int(b.machine.Env.Draw("backlog order", uint64(len(b.peers)+1)))
		b.peers = slices.Insert(b.peers, i, peerPackets{from: from})
	}
	b.peers[i].packets = append(b.peers[i].packets, packet)
}

// deliver runs outside the kernel's timers, which must not deliver packets.
func (b *backlog) deliver() {
	if !b.due {
		return
	}
	peers := b.peers
	b.peers, b.due = nil, false
	for _, peer := range peers {
		for _, packet := range peer.packets {
			b.machine.Receive(peer.from, packet)
		}
	}
}

// Synced implements [nodeenv.Process]. Like any event, it may run the timer that makes the backlog due.
func (n *node) Synced(ticket wal.SyncTicket, err error) {
	n.machine.Synced(ticket, err)
	n.backlog.deliver()
}
