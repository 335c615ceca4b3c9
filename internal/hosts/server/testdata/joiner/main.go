// Joiner is a key-value store on hashicorp/raft whose cluster forms by joining. Tests build it with the module and the
// journal of examples/library.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const timeout = 5 * time.Second

var (
	id        = flag.String("id", "", "this node's ID")
	ip        = flag.String("ip", "", "this node's address")
	bootstrap = flag.Bool("bootstrap", false, "start a cluster of one node")
	join      = flag.String("join", "", "the node to ask once for admission")
	delay     = flag.Duration("delay", 0, "the time before that request")
	learners  = flag.Bool("learners", false, "admit nodes only as learners")
	admin     = flag.String("admin", "", "the protocol that replaces HTTP for member commands")
	founder   = flag.String("founder", "", "the ID of a node that starts a cluster")
	hasty     = flag.Bool("hasty", false, "answer a removal before it is committed")
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

type store struct{ values sync.Map }

func (s *store) Apply(entry *raft.Log) any {
	key, value, _ := strings.Cut(string(entry.Data), "=")
	s.values.Store(key, value)
	return nil
}

func (*store) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (*store) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }

type joinRequest struct {
	ID      raft.ServerID      `json:"server_name"`
	Address raft.ServerAddress `json:"peer_endpoint"`
}

func main() {
	flag.Parse()
	config, s, snapshots := raft.DefaultConfig(), &store{}, raft.NewDiscardSnapshotStore()
	config.LocalID, config.LogLevel, config.CommitTimeout = raft.ServerID(*id), "INFO", 200*time.Millisecond
	logs, err := openJournal(".")
	check(err)
	transport, err := raft.NewTCPTransport(*ip+":7001", nil, 3, timeout, os.Stderr)
	check(err)
	existing, err := raft.HasExistingState(logs, logs, snapshots)
	check(err)
	if existing && *join != "" {
		log.Fatal("a member cannot join")
	}
	node, err := raft.NewRaft(config, s, logs, logs, snapshots, transport)
	check(err)
	if (*bootstrap || *founder == *id) && !existing {
		self := raft.Server{ID: config.LocalID, Address: transport.LocalAddr()}
		check(node.BootstrapCluster(raft.Configuration{Servers: []raft.Server{self}}).Error())
	}
	if *join != "" {
		go ask(joinRequest{config.LocalID, transport.LocalAddr()})
	}
	serveKeys(node, s)
	if *admin == "" {
		serveMembers(node)
	} else {
		go serveAdmin(node)
	}
	check(http.ListenAndServe(*ip+":7000", nil))
}

func ask(self joinRequest) {
	time.Sleep(*delay)
	body, err := json.Marshal(self)
	check(err)
	response, err := http.Post("http://"+*join+":7000/voters", "", strings.NewReader(string(body)))
	check(err)
	check(response.Body.Close())
	if response.StatusCode != http.StatusOK {
		log.Fatal("not admitted: ", response.Status)
	}
}

func handle(pattern string, serve func(http.ResponseWriter, *http.Request) error) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		if err := serve(w, r); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
}

func serveKeys(node *raft.Raft, s *store) {
	handle("PUT /kv/{key}/{value}", func(_ http.ResponseWriter, r *http.Request) error {
		return node.Apply([]byte(r.PathValue("key")+"="+r.PathValue("value")), timeout).Error()
	})
	handle("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) error {
		err := node.Barrier(timeout).Error()
		if value, ok := s.values.Load(r.PathValue("key")); ok && err == nil {
			_, err = fmt.Fprint(w, value)
		}
		return err
	})
}

func serveMembers(node *raft.Raft) {
	handle("POST /voters", func(_ http.ResponseWriter, r *http.Request) error {
		var q joinRequest
		if err := json.NewDecoder(r.Body).Decode(&q); err != nil {
			return err
		}
		if *learners {
			return node.AddNonvoter(q.ID, q.Address, 0, timeout).Error()
		}
		return node.AddVoter(q.ID, q.Address, 0, timeout).Error()
	})
	handle("POST /promote/{id}/{addr}", func(_ http.ResponseWriter, r *http.Request) error {
		return node.AddVoter(raft.ServerID(r.PathValue("id")), raft.ServerAddress(r.PathValue("addr")), 0, timeout).Error()
	})
	handle("DELETE /voters/{id}", func(_ http.ResponseWriter, r *http.Request) error {
		removal := node.RemoveServer(raft.ServerID(r.PathValue("id")), 0, timeout)
		if *hasty {
			return nil
		}
		return removal.Error()
	})
	handle("POST /transfer", func(_ http.ResponseWriter, r *http.Request) error {
		to, address := raft.ServerID(r.FormValue("id")), raft.ServerAddress(r.FormValue("addr"))
		return node.LeadershipTransferToServer(to, address).Error()
	})
}
