package main

import (
	"io"
	"log"
	"net/http"
	"time"
)

// result is the HTTP response to a client.
type result struct {
	status int
	body   string
}

var (
	notLeader = result{http.StatusServiceUnavailable, "not the leader"} // the request certainly had no effect
	timedOut  = result{http.StatusGatewayTimeout, "timed out"}
	stored    = result{http.StatusOK, "ok"}
)

// appliesUntil is the last index that the bug apply-stops applies.
const appliesUntil = 25

var applyStops = options.add("apply-stops", "a bug: the state machine ignores all but the first commands")

const pollInterval = 50 * time.Millisecond

// waiter is a client request whose entry was appended in term.
type waiter struct {
	term    int
	command command
	done    chan result
}

func (n *node) put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	n.execute(w, r, command{Op: "put", Key: r.PathValue("key"), Value: string(value)})
}

// get passes the read through the log, which makes it linearizable.
func (n *node) get(w http.ResponseWriter, r *http.Request) {
	n.execute(w, r, command{Op: "get", Key: r.PathValue("key")})
}

func (n *node) execute(w http.ResponseWriter, r *http.Request, c command) {
	if loserIgnoresClients.on && n.defeated.Load() {
		<-r.Context().Done()
		return
	}
	if serialClients.on {
		n.turn.Lock()
		defer n.turn.Unlock()
	}
	began := time.Now()
	res := n.submit(r, c)
	if forwardsAppend.on && res == notLeader && c.Op == "put" {
		res = n.forwardWrite(c)
	}
	forwards := forwardsReads.on || forwardedReadHangs.on || forwardedReadShared.on
	if forwards && res == notLeader && c.Op == "get" && r.URL.RawQuery == "" {
		res = n.forwardRead(r, c.Key)
	}
	if clientsPoll.on && res != notLeader {
		time.Sleep(pollInterval - time.Since(began)%pollInterval)
	}
	if res == notLeader {
		res.status = n.refusalStatus
	}
	w.WriteHeader(res.status)
	if _, err := io.WriteString(w, res.body); err != nil {
		log.Printf("cannot reply to a client: %v", err)
	}
}

// submit proposes a command, and waits for its result. It takes the lock itself.
func (n *node) submit(r *http.Request, c command) result {
	limit := 10 * n.electionMax
	if shortDeadlines.on {
		limit = n.electionMin
	}
	done := make(chan result, 1)
	n.mu.Lock()
	n.propose(c, done)
	n.mu.Unlock()
	select {
	case res := <-done:
		return res
	case <-time.After(limit):
		if timeoutSucceeds.on && c.Op == "put" {
			return stored
		}
	case <-r.Context().Done():
	}
	return timedOut
}

// propose sends at most one result to done.
func (n *node) propose(c command, done chan result) {
	if c.Op == "get" && anyNodeReads.on {
		done <- n.resultOf(c)
		return
	}
	if n.role != leader {
		done <- notLeader
		return
	}
	if c.Op == "get" && readsEnd.on && n.term > lastReadTerm {
		done <- notLeader
		return
	}
	if c.Op == "get" && localRead.on {
		done <- n.resultOf(c)
		return
	}
	if c.Op == "get" && oldReplyConfirms.on {
		n.spawn(func() { done <- n.readOnceHeard(c) })
		return
	}
	if c.Op == "get" && n.holdsLease() {
		done <- n.resultOf(c)
		return
	}
	if n.successor != "" || c.Op == "get" && readNeedsWrite.on && n.log.term(n.commit) != n.term {
		done <- notLeader
		return
	}
	if proposalsStayBlocked.on && n.saveFailed {
		return
	}
	if proposalRace.on {
		n.relock()
	}
	n.appendCommand(c)
	if c.Op == "put" && answerBeforeCommit.on {
		done <- stored
	} else {
		index := n.log.lastIndex()
		if wakeupLost.on || lateWaiter.on {
			n.broadcast()
			n.relock()
		}
		n.waiters[index] = append(n.waiters[index], waiter{term: n.term, command: c, done: done})
	}
	n.advanceCommit()
	if !onHeartbeat.on {
		n.broadcast()
	}
}

// dismissClients ends all waits without an outcome.
func (n *node) dismissClients() {
	for _, waiters := range n.waiters {
		for _, w := range waiters {
			w.done <- timedOut
		}
	}
	clear(n.waiters)
}

// readOnceHeard reads the node's own state as soon as a majority has replied, whichever requests they answer.
func (n *node) readOnceHeard(c command) result {
	began := time.Now()
	if n.role == leader && n.log.term(n.log.lastIndex()) != n.term {
		n.appendCommand(command{Op: "noop"})
	}
	n.broadcast()
	for n.role == leader && time.Since(began) < n.rpcTimeout {
		if n.majorityHeardSince(began) && n.log.term(n.commit) == n.term {
			return n.resultOf(c)
		}
		n.sleep(n.heartbeat / 10)
	}
	return notLeader
}

// commitTo applies the entries up to index and answers the clients that wait for them.
func (n *node) commitTo(index int) {
	index = min(index, n.log.lastIndex())
	if writeNeedsAll.on && n.role == leader {
		for _, p := range n.progress {
			index = min(index, p.match)
		}
	}
	if index <= n.commit {
		return
	}
	n.wakeLateWaiters()
	for first := n.commit; n.commit < index; {
		n.commit++
		e := n.log.at(n.commit)
		if e.Command.Op == changeOp && membersOnApply.on {
			n.refreshMembers()
		}
		skipped := followerSkips.on && n.role != leader && n.commit%7 == 0 || applyStops.on && n.commit > appliesUntil
		if e.Command.Op == "put" && !skipped && (!applySkips.on || n.commit-first != maxBatch) {
			n.data[e.Command.Key] = e.Command.Value
		}
		if applyPanics.on {
			n.data = nil
		} else if applyDrops.on {
			clear(n.data)
		}
		for _, w := range n.waiters[n.commit] {
			if w.term == e.Term || answerByIndex.on {
				w.done <- n.resultOf(w.command)
			} else {
				w.done <- notLeader
			}
		}
		delete(n.waiters, n.commit)
	}
	if !timerCompacts.on {
		n.compact()
	}
	n.finishChange()
}

func (n *node) resultOf(c command) result {
	if c.Op == "put" {
		return stored
	}
	if value, ok := n.data[c.Key]; ok {
		return result{http.StatusOK, value}
	}
	return result{http.StatusNotFound, "no such key"}
}
