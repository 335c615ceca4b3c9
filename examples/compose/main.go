// Kv is a small key-value store on Raft. It has one deliberate bug, which docs/tutorial.md finds and fixes.
//
// NODE is the node's name, PEERS lists the addresses of the other nodes, and DATA is its directory.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"
)

//go:generate protoc --go_out=paths=source_relative:. --go-grpc_out=paths=source_relative:. kv.proto

func main() {
	log.SetFlags(0)
	if err := serve(); err != nil {
		log.Fatal(err)
	}
}

func serve() error {
	name, dir := os.Getenv("NODE"), cmp.Or(os.Getenv("DATA"), "/data")
	if name == "" {
		return errors.New("NODE is not set")
	}
	state, err := load(dir)
	if err != nil {
		return err
	}
	n := &node{name: name, dir: dir, state: state, values: map[string]string{}, changed: make(chan struct{})}
	for _, address := range strings.Fields(os.Getenv("PEERS")) {
		p, err := dial(address)
		if err != nil {
			return fmt.Errorf("peer %s: %w", address, err)
		}
		n.peers = append(n.peers, p)
	}
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		return err
	}
	server := grpc.NewServer()
	RegisterRaftServer(server, n)
	RegisterStoreServer(server, n)
	n.resetTimer()
	go n.watchLeader()
	return server.Serve(listener)
}

// dial connects lazily. gRPC's default backoff of up to two minutes would keep a restarted node out for too long.
func dial(address string) (*peer, error) {
	retry := backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.5, Jitter: 0.2, MaxDelay: time.Second}
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: retry, MinConnectTimeout: time.Second}))
	if err != nil {
		return nil, err
	}
	return &peer{RaftClient: NewRaftClient(conn)}, nil
}
