package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// changeOp marks the entries whose value is a configuration.
const changeOp = "change"

// The standings of a node, as requests name them.
const (
	asVoter, asLearner, asNonMember = "voter", "learner", "none"
)

// configuration lists nodes by address. outgoing is empty unless it is joint. A node that joins starts with no members.
// addresses holds NAME=ADDRESS if the other lists have names instead.
type configuration struct{ voters, outgoing, learners, addresses []string }

func (c configuration) encode() string {
	text := strings.Join(c.voters, ",") + ";" + strings.Join(c.outgoing, ",") + ";" + strings.Join(c.learners, ",")
	if len(c.addresses) > 0 {
		text += ";" + strings.Join(c.addresses, ",")
	}
	return text
}

func decodeConfiguration(text string) configuration {
	voters, rest, _ := strings.Cut(text, ";")
	outgoing, rest, _ := strings.Cut(rest, ";")
	learners, addresses, _ := strings.Cut(rest, ";")
	return configuration{split(voters), split(outgoing), split(learners), split(addresses)}
}

func (c configuration) standing(address string) string {
	switch {
	case slices.Contains(c.voters, address) || slices.Contains(c.outgoing, address):
		return asVoter
	case slices.Contains(c.learners, address):
		return asLearner
	}
	return asNonMember
}

// with returns the next configuration on the way to giving a node a standing.
func (c configuration) with(address, standing string) configuration {
	except := func(list []string) []string {
		return slices.DeleteFunc(slices.Clone(list), func(other string) bool { return other == address })
	}
	next := configuration{voters: except(c.voters), learners: except(c.learners), addresses: c.addresses}
	switch standing {
	case asVoter:
		next.voters = append(next.voters, address)
	case asLearner:
		next.learners = append(next.learners, address)
	}
	if jointChanges.on && len(next.voters) != len(c.voters) {
		next.outgoing = c.voters
	}
	return next
}

// lastChange returns the index of the last configuration entry up to an index, or that of the snapshot.
func (l *raftLog) lastChange(index int) int {
	for index = min(index, l.lastIndex()); index > l.Snapshot.Index; index-- {
		if l.at(index).Command.Op == changeOp {
			return index
		}
	}
	return l.Snapshot.Index
}

// membersAt returns the encoded configuration as of an index, or "" for the initial one.
func (l *raftLog) membersAt(index int) string {
	if at := l.lastChange(index); at > l.Snapshot.Index {
		return l.at(at).Command.Value
	}
	return l.Snapshot.Members
}

func (n *node) configurationAt(index int) configuration {
	if text := n.log.membersAt(index); text != "" {
		return decodeConfiguration(text)
	}
	return n.initial
}

// loadMembers brings the stored configuration into force.
func (n *node) loadMembers() {
	if !n.joins {
		n.initial.voters = append([]string{n.address}, n.peers...)
	}
	if joinerStaysDown.on && n.joins && n.log.lastIndex() == 0 {
		if _, err := os.Stat(filepath.Join(n.dir, termFile)); err == nil {
			time.Sleep(time.Hour)
		}
		n.saveTerm()
	}
	n.initialSize = len(n.peers) + 1
	if bootIgnoresSaved.on {
		n.log.Snapshot.Members = ""
	}
	n.refreshMembers()
	if bootIgnoresLog.on {
		n.adopt(n.configurationAt(n.log.Snapshot.Index))
	}
}

// refreshMembers derives the configuration from the log.
func (n *node) refreshMembers() {
	index := n.log.lastIndex()
	if membersOnApply.on { // the commit index is not saved, but each change shows that the previous one is committed
		index = max(n.commit, n.log.lastChange(index)-1)
	}
	n.adopt(n.configurationAt(index))
}

// noteMerged updates the configuration after a leader's entries have changed the log.
func (n *node) noteMerged(entries []entry, truncated bool) {
	if onlyLastEntry.on {
		entries = entries[max(len(entries)-1, 0):]
	}
	if slices.ContainsFunc(entries, func(e entry) bool { return e.Command.Op == changeOp }) ||
		truncated && !notRolledBack.on {
		n.refreshMembers()
	}
}

// snapshotMembers returns the configuration for a snapshot of the applied entries.
func (n *node) snapshotMembers() string {
	switch {
	case snapshotOmits.on:
		return ""
	case snapshotPromotes.on:
		c := n.configurationAt(n.commit)
		return configuration{voters: slices.Concat(c.voters, c.learners), outgoing: c.outgoing}.encode()
	case snapshotTooNew.on:
		return n.log.membersAt(n.log.lastIndex())
	}
	return n.log.membersAt(n.commit)
}

func (n *node) adopt(c configuration) {
	n.members, n.peers = c, nil
	n.learnAddresses()
	for _, address := range slices.Concat(c.voters, c.outgoing, c.learners) {
		if address != n.address && !slices.Contains(n.peers, address) {
			n.peers = append(n.peers, address)
		}
	}
	for peer, p := range n.progress {
		if !slices.Contains(n.peers, peer) && !staleProgress.on {
			p.removed = true
			delete(n.progress, peer)
		}
	}
	for _, peer := range n.peers {
		if n.role == leader && n.progress[peer] == nil {
			n.progress[peer] = n.newProgress()
		}
	}
}

// counts reports whether a node counts toward the majority of the new voters. The bug adds the learners.
func (n *node) counts(address string, bug *toggle) bool {
	return slices.Contains(n.members.voters, address) || bug.on && slices.Contains(n.members.learners, address)
}

// outgoingAgree reports whether a majority of the old voters agrees, if the configuration is joint.
func (n *node) outgoingAgree(agrees func(peer string) bool) bool {
	count := 0
	for _, address := range n.members.outgoing {
		if address == n.address || agrees(address) {
			count++
		}
	}
	return len(n.members.outgoing) == 0 || 2*count > len(n.members.outgoing)
}

// quorum reports whether this node and the peers that agree are a quorum.
func (n *node) quorum(bug *toggle, agrees func(peer string) bool) bool {
	count := 0
	for _, address := range append([]string{n.address}, n.peers...) {
		if n.counts(address, bug) && (address == n.address || agrees(address)) {
			count++
		}
	}
	return count >= n.majority() && n.outgoingAgree(agrees)
}

// mayCampaign reports whether the node is a voter, or may be needed to commit its own removal.
func (n *node) mayCampaign() bool {
	last := n.log.lastChange(n.log.lastIndex())
	return n.members.standing(n.address) == asVoter || n.counts(n.address, learnerCampaigns) ||
		!leaverAbstains.on && last > n.commit && n.configurationAt(last-1).standing(n.address) == asVoter
}

// electorate returns the peers that a candidate asks.
func (n *node) electorate() []string {
	return slices.DeleteFunc(slices.Clone(n.peers), func(peer string) bool {
		return n.members.standing(peer) == asLearner && !learnerVotes.on
	})
}
