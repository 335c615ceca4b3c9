// Command node is a key-value store on HashiCorp's Raft that speaks Maelstrom's protocol, with raftsim's optional state
// reports and commands. It builds both for WASI and natively.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"time"

	"github.com/hashicorp/raft"
)

func main() {
	if err := run(bufio.NewReader(os.Stdin)); err != nil && !errors.Is(err, io.EOF) {
		log.Fatal(err)
	}
}

func run(in *bufio.Reader) error {
	var init struct {
		Src  string
		Body settings
	}
	first, err := in.ReadBytes('\n')
	if err != nil {
		return err
	}
	if err := json.Unmarshal(first, &init); err != nil {
		return err
	}
	n, err := start(init.Body)
	if err != nil {
		return err
	}
	n.out.sendJSON(init.Src, reply{
		Type: "init_ok", InReplyTo: init.Body.MsgID,
		Features: []string{"pre_vote", "check_quorum", "transfer", "snapshots", "membership", "learners", "named_rpcs"},
	})
	for {
		line, err := in.ReadString('\n')
		if err != nil {
			return err
		}
		m, err := parseMessage(line)
		if err != nil {
			return err
		}
		switch m.Body.Type {
		case "read", "write", "cas":
			go n.serveClient(m)
		case "transfer", "snapshot", "reconfigure":
			go n.runCommand(m.Body)
		default:
			if err := n.transport.receive(m); err != nil {
				return fmt.Errorf("%s from %s: %w", m.Body.Type, m.Src, err)
			}
		}
	}
}

// settings is the body of the init message. Only the first three fields are part of Maelstrom's protocol.
type settings struct {
	MsgID   uint64   `json:"msg_id"`
	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"` // empty for a node that joins later

	ElectionTimeoutMS [2]int64 `json:"election_timeout"`
	SnapshotEvery     uint64   `json:"snapshot_every"`
	SnapshotKeep      uint64   `json:"snapshot_keep"`
	PreVote           bool     `json:"pre_vote"`
}

func (s settings) raftConfig() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(s.NodeID)
	if ms := s.ElectionTimeoutMS[0]; ms > 0 {
		c.ElectionTimeout = time.Duration(max(ms, 10)) * time.Millisecond // the library rejects a lease under 5 ms
		c.HeartbeatTimeout = c.ElectionTimeout
		c.LeaderLeaseTimeout = c.ElectionTimeout / 2
	}
	if s.SnapshotEvery > 0 {
		c.SnapshotThreshold = s.SnapshotEvery
		c.SnapshotInterval = c.ElectionTimeout
	}
	c.TrailingLogs = s.SnapshotKeep
	c.PreVoteDisabled = !s.PreVote
	c.ShutdownOnRemove = false
	c.BatchApplyCh = true
	c.NoLegacyTelemetry = true
	c.LogLevel = "INFO"
	return c
}

type node struct {
	raft      *raft.Raft
	out       output
	transport *transport
	reporter  *reporter
	timeout   time.Duration
}

func start(s settings) (*node, error) {
	config := s.raftConfig()
	n := &node{out: output{s.NodeID}, timeout: config.ElectionTimeout}
	logs, err := openStore("log")
	if err != nil {
		return nil, fmt.Errorf("open log: %w", err)
	}
	snapshots, err := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	if err != nil {
		return nil, fmt.Errorf("open snapshots: %w", err)
	}
	n.reporter, err = newReporter(n.out, logs, snapshots)
	if err != nil {
		return nil, fmt.Errorf("list snapshots: %w", err)
	}
	n.transport = newTransport(n.out, n.timeout, n.reporter.report)
	if logs.empty() && len(s.NodeIDs) > 0 {
		if err := bootstrap(config, logs, n.transport, s.NodeIDs); err != nil {
			return nil, fmt.Errorf("bootstrap: %w", err)
		}
	}
	n.raft, err = raft.NewRaft(config, kvStore{},
		reportedLog{logs, n.reporter}, logs, reportedSnapshots{snapshots, n.reporter}, n.transport)
	if err != nil {
		return nil, err
	}
	n.reporter.start(n.raft, n.timeout/2)
	return n, nil
}

// bootstrap saves the initial configuration atomically. On its own, raft.BootstrapCluster writes the term and the
// configuration separately, and a crash in between leaves a node that can neither campaign nor be bootstrapped again.
func bootstrap(config *raft.Config, logs *store, t raft.Transport, ids []string) error {
	var members raft.Configuration
	for _, id := range ids {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	return logs.atomically(func() error {
		return raft.BootstrapCluster(config, logs, logs, raft.NewDiscardSnapshotStore(), t, members)
	})
}
