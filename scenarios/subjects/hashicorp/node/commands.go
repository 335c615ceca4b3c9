package main

import (
	"log"
	"time"

	"github.com/hashicorp/raft"
)

// runCommand performs a scenario action. A failure is normal, for example after a change of leader.
func (n *node) runCommand(c body) {
	var err error
	switch c.Type {
	case "transfer":
		err = n.raft.LeadershipTransferToServer(c.Target, raft.ServerAddress(c.Target)).Error()
	case "snapshot":
		err = n.raft.Snapshot().Error()
	case "reconfigure":
		err = n.reconfigure(c)
	}
	if err != nil {
		log.Printf("%s: %v", c.Type, err)
	}
}

// reconfigure takes one step towards the requested membership. raftsim repeats the command until it is complete.
func (n *node) reconfigure(c body) error {
	current := n.raft.GetConfiguration()
	if err := current.Error(); err != nil {
		return err
	}
	voters, members := map[raft.ServerID]bool{}, map[raft.ServerID]bool{}
	for _, s := range current.Configuration().Servers {
		members[s.ID] = true
		voters[s.ID] = s.Suffrage == raft.Voter
	}
	timeout := n.timeout / 20 // short, so that outdated commands do not queue up
	for _, id := range c.Join {
		switch address := raft.ServerAddress(id); {
		case voters[id]:
		case !members[id]:
			return n.raft.AddNonvoter(id, address, 0, timeout).Error()
		case time.Since(n.transport.lastCaughtUp(address)) < n.timeout:
			return n.raft.AddVoter(id, address, 0, timeout).Error()
		default:
			return nil // a voter that is behind could stall commits
		}
	}
	for _, id := range c.Learn {
		if voters[id] {
			return n.raft.DemoteVoter(id, 0, timeout).Error()
		}
		if !members[id] {
			return n.raft.AddNonvoter(id, raft.ServerAddress(id), 0, timeout).Error()
		}
	}
	for _, id := range c.Remove {
		if members[id] {
			return n.raft.RemoveServer(id, 0, timeout).Error()
		}
	}
	return nil
}
