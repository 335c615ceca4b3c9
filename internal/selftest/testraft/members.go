package main

import (
	"log"
	"net/http"
	"slices"
	"strings"
	"time"
)

var (
	changeRefused = result{http.StatusConflict, "the change is not possible now"}
	badRequest    = result{http.StatusBadRequest, "no such standing or voter"}
)

// administer runs an operator's request under the node's lock.
func (n *node) administer(handle func(*http.Request) result) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		n.mu.Lock()
		res := handle(r)
		n.mu.Unlock()
		http.Error(w, res.body, res.status)
	}
}

// askToLeave asks its peers in turn to remove this node, after an election has had ample time.
func (n *node) askToLeave() {
	const requests = 60
	n.sleep(3 * n.electionMax)
	for i, peers := 0, n.peers; i < requests; i++ {
		n.sleep(n.heartbeat)
		peer := peers[i%len(peers)]
		url := "http://" + resolve(peer) + "/members/" + asNonMember + "/" + n.address
		go func() { log.Print("asked to leave: ", post(n.client, url, struct{}{}, &struct{}{})) }()
	}
}

// answersHeartbeats stands in for the catch-up of a node that is no member yet. It releases the lock meanwhile.
func (n *node) answersHeartbeats(address string) bool {
	request := appendRequest{Term: n.term, LeaderID: n.id, Entries: []entry{}}
	n.sleep(n.electionMin) // for the node's boot
	n.mu.Unlock()
	defer n.mu.Lock()
	answers := func() bool { return post(n.client, "http://"+address+appendPath, request, &appendReply{}) == nil }
	first := answers()
	return first && answers()
}

// changeMember gives a node a standing, and answers once that is committed. A voter is never demoted.
func (n *node) changeMember(r *http.Request) result {
	address, standing, term := r.PathValue("address"), r.PathValue("standing"), n.term
	address, location, _ := strings.Cut(address, "=")
	leading := func() bool { return n.role == leader && n.term == term }
	if probesJoiner.on && leading() && standing == asVoter && !n.answersHeartbeats(address) {
		return changeRefused
	}
	for queuedChanges.on && leading() && !n.mayChange() {
		n.advanced.Wait()
	}
	for commit := n.commit; promotionNeedsWrite.on && standing == asVoter && leading() && n.commit == commit; {
		n.advanced.Wait()
	}
	latest := n.configurationAt(n.log.lastIndex())
	if !membersOnApply.on {
		latest = n.members
	}
	was, next := latest.standing(address), latest.with(address, standing)
	unchanged := was == standing || was == asVoter && standing == asLearner
	if unchanged {
		next = latest
	}
	if location != "" {
		next.addresses = withAddress(latest.addresses, address, location)
	}
	switch {
	case !slices.Contains([]string{asVoter, asLearner, asNonMember}, standing):
		return badRequest
	case !leading():
		return notLeader
	case !n.mayChange() || n.successor != "" || len(next.voters) == 0:
		return changeRefused
	case changeStaysPending.on && n.changeLost, removalRefused.on && standing == asNonMember:
		return changeRefused
	case leavesLater.on && address == n.address && standing == asNonMember:
		n.stepDown()
		n.deadline = time.Now().Add(3 * n.electionMax) // another node is to win
		n.timer.Reset(3 * n.electionMax)
		n.spawn(n.askToLeave)
		return timedOut
	case unchanged && slices.Equal(next.addresses, latest.addresses):
		n.appendCommand(command{Op: "noop"}) // it confirms the leadership
	default:
		n.appendChange(next)
	}
	index := n.log.lastIndex()
	n.broadcast()
	n.advanceCommit()
	committed := func() bool {
		return n.term == term && n.commit >= index && len(n.configurationAt(n.commit).outgoing) == 0
	}
	for leading() && !committed() {
		n.advanced.Wait()
	}
	if committed() {
		return stored
	}
	n.changeLost = true
	return timedOut
}

// mayChange reports whether no other change can be in progress.
func (n *node) mayChange() bool {
	pending := n.log.lastChange(n.log.lastIndex()) > n.commit || len(n.members.outgoing) > 0
	return (!pending || twoChanges.on) && (n.log.term(n.commit) == n.term || earlyChange.on)
}

func (n *node) appendChange(next configuration) {
	log.Printf("proposing the members %s", next.encode())
	e := entry{Term: n.term, Command: command{Op: changeOp, Value: next.encode()}}
	if !unmarkedChanges.on {
		e.Configuration = "changed"
		if len(next.outgoing) > 0 {
			e.Configuration = "joint"
		}
	}
	n.log.Entries = append(n.log.Entries, e)
	n.saveLog()
	n.refreshMembers()
}

// finishChange takes a leader's next step once its configuration is committed.
func (n *node) finishChange() {
	n.advanced.Broadcast()
	if n.role != leader || n.log.lastChange(n.log.lastIndex()) > n.commit {
		return
	}
	switch c := n.members; {
	case len(c.outgoing) > 0:
		n.appendChange(configuration{voters: c.voters, learners: c.learners, addresses: c.addresses})
		n.broadcast()
		n.advanceCommit()
	case c.standing(n.address) == asNonMember && !removedLeaderStays.on:
		n.broadcast()
		n.stepDown()
	}
}
