// Command settings is a replicated store of settings on hashicorp/raft. It has one bug; see README.md.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

const (
	httpPort, raftPort = "8000", "8001"
	timeout            = 5 * time.Second
)

func main() {
	ip := flag.String("ip", "127.0.0.1", "address of this node")
	peers := flag.String("peers", "127.0.0.1", "addresses of all nodes, separated by commas")
	dir := flag.String("dir", ".", "data directory")
	flag.Parse()

	s := &server{store: newStore()}
	var err error
	if s.raft, err = startRaft(s.store, *ip, strings.Split(*peers, ","), *dir); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("GET /settings/{name}", s.get)
	http.HandleFunc("PUT /settings/{name}", s.change)
	http.HandleFunc("DELETE /settings/{name}", s.change)
	log.Fatal(http.ListenAndServe(net.JoinHostPort(*ip, httpPort), nil))
}

// startRaft keeps the library's defaults, under which a snapshot takes 8,192 entries and at least two minutes.
func startRaft(fsm raft.FSM, ip string, peers []string, dir string) (*raft.Raft, error) {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(ip), "INFO"
	logs, err := openJournal(dir)
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(dir, 2, os.Stderr)
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransport(net.JoinHostPort(ip, raftPort), nil, 3, timeout, os.Stderr)
	if err != nil {
		return nil, err
	}
	var members raft.Configuration
	for _, peer := range peers {
		address := raft.ServerAddress(net.JoinHostPort(peer, raftPort))
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(peer), Address: address})
	}
	err = raft.BootstrapCluster(config, logs, logs, snapshots, transport, members)
	if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return nil, err
	}
	return raft.NewRaft(config, fsm, logs, logs, snapshots, transport)
}

type server struct {
	raft  *raft.Raft
	store *store
}

// get answers after a barrier, which commits only at the current leader and waits for all earlier entries.
func (s *server) get(w http.ResponseWriter, r *http.Request) {
	if failed(w, s.raft.Barrier(timeout).Error()) {
		return
	}
	body, found := s.store.render(r.PathValue("name"))
	if !found {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	if _, err := w.Write(body); err != nil {
		log.Print(err)
	}
}

func (s *server) change(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if failed(w, err) {
		return
	}
	entry, err := json.Marshal(change{r.PathValue("name"), string(value), r.Method == http.MethodDelete})
	if !failed(w, err) {
		failed(w, s.raft.Apply(entry, timeout).Error())
	}
}

// failed responds with an error, if there is one. Status 503 means that the request had no effect.
func failed(w http.ResponseWriter, err error) bool {
	switch {
	case errors.Is(err, raft.ErrNotLeader):
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
	return err != nil
}
