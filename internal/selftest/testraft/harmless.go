package main

import (
	"io"
	"log"
	"net"
	"net/http"
	"time"
)

// These habits add messages that are not Raft's. They must change no verdict.
var (
	pings = options.add("pings", "a node whose leader is overdue sends its term to /ping")
	// Its fields are named like the data of a snapshot, and its list has terms, as entries do.
	gossips        = options.add("gossips", "a node whose leader is overdue sends its view of the cluster to /gossip")
	forwardsAppend = options.add("forwards-append", "a follower passes a write on to its leader's /append")
)

type ping struct {
	NodeID string `json:"nodeId"`
	Term   int    `json:"term"`
}

type gossip struct {
	Term  int            `json:"term"`
	Known []ping         `json:"known"`
	State map[string]int `json:"state"`
}

type forwardedWrite struct {
	Term  int    `json:"term"`
	Key   string `json:"key"`
	Value string `json:"value"`
}

type forwardedResult struct {
	Term    int    `json:"term"`
	Success bool   `json:"success"`
	Status  int    `json:"code"`
	Body    string `json:"body"`
}

func (n *node) addHarmlessRoutes(mux *http.ServeMux) {
	ignore := func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	}
	if pings.on || gossips.on {
		mux.HandleFunc("POST /ping", ignore)
		mux.HandleFunc("POST /gossip", ignore)
	}
	if forwardsAppend.on {
		mux.HandleFunc("POST /append", n.onForwardedWrite)
	}
}

// checkPeers sends its messages only while a known leader is silent, so that they first appear after a fault.
func (n *node) checkPeers() {
	for {
		n.sleep(2 * n.heartbeat)
		if n.role == leader || n.leaderSeen.IsZero() || time.Since(n.leaderSeen) < 2*n.heartbeat {
			continue
		}
		self := ping{n.id, n.term}
		view := gossip{n.term, []ping{self}, map[string]int{"applied": n.commit}}
		for _, peer := range n.peers {
			if pings.on {
				send(n, peer, "/ping", self, func(struct{}) {})
			}
			if gossips.on {
				send(n, peer, "/gossip", view, func(struct{}) {})
			}
		}
	}
}

// forwardWrite passes a write on to the leader, if the node has just heard from one. It takes the lock itself.
func (n *node) forwardWrite(c command) result {
	n.mu.Lock()
	host := n.leaderID
	request := forwardedWrite{n.term, c.Key, c.Value}
	follows := n.role == follower && time.Since(n.leaderSeen) < 2*n.heartbeat
	n.mu.Unlock()
	_, port, err := net.SplitHostPort(n.address)
	if err != nil || !follows || host == "" {
		return notLeader
	}
	var reply forwardedResult
	err = post(n.client, "http://"+net.JoinHostPort(host, port)+"/append", request, &reply)
	if err != nil {
		return timedOut // the leader may have received the write
	}
	return result{reply.Status, reply.Body}
}

func (n *node) onForwardedWrite(w http.ResponseWriter, r *http.Request) {
	var request forwardedWrite
	if err := decodeBody(r.Body, &request); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	res := n.submit(r, command{Op: "put", Key: request.Key, Value: request.Value})
	if err := encodeBody(w, forwardedResult{request.Term, res == stored, res.status, res.body}); err != nil {
		log.Printf("cannot reply to %s: %v", r.URL.Path, err)
	}
}
