package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
)

// The paths of the requests between nodes. The flag -paths replaces them.
var (
	preVotePath    = "/pre_vote"
	votePath       = "/request_vote"
	appendPath     = "/append_entries"
	snapshotPath   = "/install_snapshot"
	timeoutNowPath = "/timeout_now"
	// heartbeatPath, if set, takes the appends without entries.
	heartbeatPath = ""
)

// setPaths applies a list such as "append=/replicate,vote=/ask".
func setPaths(list string) error {
	paths := map[string]*string{
		"pre-vote": &preVotePath, "vote": &votePath, "append": &appendPath, "heartbeat": &heartbeatPath,
		"snapshot": &snapshotPath, "timeout-now": &timeoutNowPath,
	}
	for _, item := range split(list) {
		name, path, _ := strings.Cut(item, "=")
		if paths[name] == nil || !strings.HasPrefix(path, "/") {
			return fmt.Errorf("%q does not give the path of a request", item)
		}
		*paths[name] = path
	}
	return nil
}

func (n *node) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST "+preVotePath, serve(n, n.onPreVote))
	mux.Handle("POST "+votePath, serve(n, n.onVote))
	mux.Handle("POST "+appendPath, serve(n, n.onAppend))
	if heartbeatPath != "" {
		mux.Handle("POST "+heartbeatPath, serve(n, n.onAppend))
	}
	mux.Handle("POST "+snapshotPath, serve(n, n.onSnapshot))
	mux.HandleFunc("PUT /kv/{key}", n.put)
	mux.HandleFunc("GET /kv/{key}", n.get)
	mux.Handle("POST /admin/compact", n.administer(n.onSnapshotRequest))
	n.addHarmlessRoutes(mux)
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
		if err := decodeBody(r.Body, &request); err != nil {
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
		if err := encodeBody(w, reply); err != nil {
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
	if q, ok := request.(appendRequest); ok && len(q.Entries) == 0 && heartbeatPath != "" {
		path = heartbeatPath
	}
	return post(n.client, "http://"+resolve(peer)+path, request, reply)
}

func post(client *http.Client, url string, request, reply any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	if protobufType != "" {
		body = appendMessage(nil, reflect.ValueOf(request))
	}
	response, err := client.Post(url, cmp.Or(protobufType, "application/json"), bytes.NewReader(body))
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
	if protobufType != "" {
		return parseMessage(body, reflect.ValueOf(reply).Elem())
	}
	return json.Unmarshal(body, reply)
}

func decodeBody(r io.Reader, message any) error {
	if protobufType == "" {
		return json.NewDecoder(r).Decode(message)
	}
	body, err := io.ReadAll(r)
	return errors.Join(err, parseMessage(body, reflect.ValueOf(message).Elem()))
}

func encodeBody(w io.Writer, message any) error {
	if protobufType == "" {
		return json.NewEncoder(w).Encode(message)
	}
	_, err := w.Write(appendMessage(nil, reflect.ValueOf(message)))
	return err
}
