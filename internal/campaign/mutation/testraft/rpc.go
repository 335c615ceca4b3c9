package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"sync"
	"sync/atomic"
)

const (
	preVotePath    = "/pre_vote"
	votePath       = "/request_vote"
	appendPath     = "/append_entries"
	snapshotPath   = "/install_snapshot"
	timeoutNowPath = "/timeout_now"
)

func (n *node) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST "+preVotePath, serve(n, n.onPreVote))
	mux.Handle("POST "+votePath, serve(n, n.onVote))
	mux.Handle("POST "+appendPath, serve(n, n.onAppend))
	mux.Handle("POST "+snapshotPath, serve(n, n.onSnapshot))
	mux.HandleFunc("PUT /kv/{key}", n.put)
	mux.HandleFunc("GET /kv/{key}", n.get)
	if n.dynamic {
		mux.Handle("POST "+timeoutNowPath, serve(n, n.onTimeoutNow))
		mux.Handle("POST /members/{standing}/{address}", n.administer(n.changeMember))
		mux.Handle("POST /transfer/{address}", n.administer(n.transfer))
	}
	return mux
}

// serve runs handle under the node's lock for each request.
func serve[Request, Reply any](n *node, handle func(Request) Reply) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var request Request
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		n.mu.Lock()
		reply := handle(request)
		n.mu.Unlock()
		if failed, ok := any(reply).(interface{ rpcError() error }); ok && failed.rpcError() != nil {
			http.Error(w, failed.rpcError().Error(), http.StatusInternalServerError)
			return
		}
		if err := json.NewEncoder(w).Encode(reply); err != nil {
			log.Printf("cannot reply to %s: %v", r.URL.Path, err)
		}
	}
}

// send posts a request in the background, and runs handle under the node's lock if a reply arrives in time.
func send[Reply any](n *node, peer, path string, request any, handle func(Reply)) {
	go func() {
		var reply Reply
		if err := n.call(peer, path, request, &reply); err != nil {
			return // the next heartbeat or election repeats the request
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		handle(reply)
	}()
}

// sender serializes the calls to one peer.
type sender struct {
	turn   sync.Mutex
	latest atomic.Int64
}

// call makes a request without holding the node's lock.
func (n *node) call(peer, path string, request, reply any) error {
	if blockingSenders.on {
		known, _ := n.senders.LoadOrStore(peer, &sender{})
		s := known.(*sender)
		number := s.latest.Add(1)
		s.turn.Lock()
		defer s.turn.Unlock()
		if s.latest.Load() != number {
			return errors.New("a later request is waiting")
		}
	}
	return post(n.client, "http://"+peer+path, request, reply)
}

func post(client *http.Client, url string, request, reply any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	response, err := client.Post(url, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	body, err = io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return json.Unmarshal(body, reply)
}
