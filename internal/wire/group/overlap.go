package group

import (
	"fmt"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file recognizes several groups in messages that were taken for those of one. A bug in one group must remain a
// violation, so two leaders or two votes are not enough: the evidence is two elections whose results both last.

// minAlternations is the number of times that the messages must return from one leader's to the other's.
const minAlternations = 4

// leadership is a node's term as a candidate or a leader.
type leadership struct {
	node raftdef.NodeID
	term int64
}

// overlap describes the evidence for several groups, or returns "".
func overlap(messages []observation) string {
	type link struct {
		leadership
		peer raftdef.NodeID
	}
	type heartbeat struct {
		link
		kind wire.Kind
	}
	// A change is counted per pair of nodes, because one ordinary election changes the leadership of every follower.
	type change struct {
		pair     [2]raftdef.NodeID
		from, to leadership
	}
	type commits struct{ last, low, drops int64 }
	// led marks the candidates that have sent a leader's message. A loser may send heartbeats too, as any node may.
	campaigned, led, votes := map[leadership]bool{}, map[leadership]bool{}, map[link]int{}
	// followed holds the leadership that each node has last accepted from each other node.
	followed, returns := map[[2]raftdef.NodeID]leadership{}, map[change]int{}
	lastOfPair, announced := map[[2]raftdef.NodeID]leadership{}, map[heartbeat]commits{}
	for _, o := range messages {
		own, answered := leadership{o.from, o.term}, leadership{o.to, o.term}
		led[own] = led[own] || o.kind.FromLeader() && campaigned[own]
		switch {
		case o.kind == wire.Vote:
			campaigned[own] = true
		case o.kind == wire.VoteReply && o.accepted:
			votes[link{answered, o.from}]++
		case o.kind.FromLeader() && o.commit > 0 && votes[link{own, o.to}] > 1:
			key := heartbeat{link{own, o.to}, o.kind}
			c := announced[key]
			if o.commit < c.last && o.commit != c.low {
				c.low, c.drops = o.commit, 1
			} else if o.commit < c.last {
				c.drops++
			}
			if c.drops >= minAlternations {
				return fmt.Sprintf("%v was elected twice in term %d, and announces two commit indexes in turn", o.from, o.term)
			}
			c.last = o.commit
			announced[key] = c
		case (o.kind == wire.AppendReply || o.kind == wire.HeartbeatReply) && o.accepted && led[answered]:
			// Either two nodes follow each other, or one node follows another in two terms.
			pair, direction := [2]raftdef.NodeID{min(o.from, o.to), max(o.from, o.to)}, [2]raftdef.NodeID{o.from, o.to}
			for i, previous := range [2]leadership{lastOfPair[pair], followed[direction]} {
				if previous.node == raftdef.None || previous == answered || i == 0 && previous.node == answered.node {
					continue
				}
				key := change{pair, previous, answered}
				returns[key]++
				if returns[key] >= minAlternations {
					return fmt.Sprintf("%v leads term %d while %v leads term %d, and both are followed",
						previous.node, previous.term, answered.node, answered.term)
				}
			}
			lastOfPair[pair], followed[direction] = answered, answered
		}
	}
	return ""
}
