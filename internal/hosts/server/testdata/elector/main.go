// Elector is Raft's leader election over HTTP and JSON, with an empty log and fixed timeouts. It reads its own address
// and those of its peers from peers.conf, and keeps its term and vote in /app/data.
package main

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"flag"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

const (
	heartbeat = 70 * time.Millisecond
	election  = 300 * time.Millisecond // up to twice that
)

var (
	bug       = flag.String("bug", "", "deliberate misbehavior")
	port      = flag.String("port", "7000", "replaces port 7000 in peers.conf, for a second cluster on the same hosts")
	tlsDir    = flag.String("tls", "", "the directory of cert.pem and key.pem, to use TLS")
	stateFile = "/app/data/state"
	scheme    = "http://"
)

type message struct {
	Term        int    `json:"term"`
	CandidateID string `json:"candidateId,omitempty"`
	LeaderID    string `json:"leaderId,omitempty"`
	VoteGranted *bool  `json:"voteGranted,omitempty"`
	Success     *bool  `json:"success,omitempty"`
}

type elector struct {
	mu       sync.Mutex
	Term     int
	Vote     string
	self     string
	peers    []string
	votes    int
	inFlight int
	leads    bool
	garbles  bool // after a restart, replies claim a compression that the peers ignore
	deadline time.Time
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	flag.Parse()
	if *bug == "sleepy" {
		time.Sleep(15 * time.Second)
	}
	text, err := os.ReadFile("peers.conf")
	check(err)
	if *port != "7000" {
		stateFile += *port
	}
	addresses := strings.Fields(strings.ReplaceAll(string(text), ":7000", ":"+*port))
	e := &elector{self: addresses[0], peers: addresses[1:]}
	if saved, err := os.ReadFile(stateFile); err == nil && *bug != "forget" {
		check(json.Unmarshal(saved, e))
		e.garbles = *bug == "garble"
	}
	e.save()
	e.resetTimer()
	if *tlsDir != "" {
		scheme, http.DefaultTransport.(*http.Transport).TLSClientConfig = "https://", &tls.Config{InsecureSkipVerify: true}
		log.Print("listening")
		go e.run()
		check(http.ListenAndServeTLS(e.self, *tlsDir+"/cert.pem", *tlsDir+"/key.pem", e))
	}
	go e.run()
	check(http.ListenAndServe(e.self, e))
}

func (e *elector) save() {
	f, err := os.Create(stateFile + ".new")
	check(err)
	dir, err := os.Open("/app/data")
	check(err)
	check(errors.Join(json.NewEncoder(f).Encode(e), f.Sync(), f.Close(), os.Rename(f.Name(), stateFile), dir.Sync()))
	check(dir.Close())
}

func (e *elector) resetTimer() {
	extra := rand.N(election)
	if *bug == "seeded-by-second" {
		extra = time.Duration(rand.New(rand.NewPCG(uint64(time.Now().Unix()), 0)).Int64N(int64(election)))
	}
	e.deadline = time.Now().Add(election + extra)
}

func (e *elector) run() {
	for ; ; time.Sleep(5 * time.Millisecond) {
		e.mu.Lock()
		switch {
		case time.Now().Before(e.deadline):
		case e.leads:
			e.deadline = time.Now().Add(heartbeat)
			if e.inFlight == 0 || *bug != "blocking" {
				e.broadcast("append_entries", message{Term: e.Term, LeaderID: e.self})
			}
		default:
			e.Term, e.Vote, e.votes = e.Term+1, e.self, 1
			e.save()
			e.resetTimer()
			e.broadcast("request_vote", message{Term: e.Term, CandidateID: e.self})
		}
		e.mu.Unlock()
	}
}

func (e *elector) broadcast(rpc string, request message) {
	body, err := json.Marshal(request)
	check(err)
	client := &http.Client{Timeout: election}
	if *bug == "impatient" {
		client.Timeout = 35 * time.Millisecond
	}
	if *bug == "blocking" {
		client.Timeout = 3 * election
	}
	e.inFlight += len(e.peers)
	for _, peer := range e.peers {
		go func() {
			defer func() {
				e.mu.Lock()
				defer e.mu.Unlock()
				e.inFlight--
			}()
			response, err := client.Post(scheme+peer+"/"+rpc, "application/json", bytes.NewReader(body))
			if err != nil {
				return
			}
			var reply message
			if errors.Join(json.NewDecoder(response.Body).Decode(&reply), response.Body.Close()) == nil {
				e.replied(request, reply)
			}
		}()
	}
}

func (e *elector) replied(request, reply message) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.adopt(reply.Term)
	if reply.VoteGranted != nil && *reply.VoteGranted && request.Term == e.Term && !e.leads {
		if e.votes++; *bug == "unanimous" && e.votes <= len(e.peers) {
			return
		}
		if 2*e.votes > len(e.peers)+1 || *bug == "minority" { // two votes are a majority of three only
			e.leads, e.deadline = true, time.Now()
		}
	}
}

func (e *elector) adopt(term int) {
	if term > e.Term {
		e.Term, e.Vote, e.leads = term, "", false
		e.save()
		e.resetTimer()
	}
}

func (e *elector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request message
	if json.NewDecoder(r.Body).Decode(&request) != nil {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.adopt(request.Term)
	ok := request.Term == e.Term
	reply := message{Term: e.Term, Success: &ok}
	if request.CandidateID != "" {
		reply = message{Term: e.Term, VoteGranted: &ok}
		if ok = ok && (e.Vote == "" || e.Vote == request.CandidateID); ok {
			e.Vote = request.CandidateID
			e.save()
		}
	}
	if ok {
		e.resetTimer()
	}
	body, err := json.Marshal(reply)
	check(err)
	if e.garbles {
		w.Header().Set("Content-Encoding", "br")
	}
	if _, err := w.Write(body); err != nil {
		log.Print(err)
	}
}
