//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"raftsim/raft/raftpb"
)

// client retries a write as the clients of a scenario do.
type client struct {
	address      string
	port, target int
	// conns is empty for etcd.
	conns []*grpc.ClientConn
}

func newClient(server, address string, port int) *client {
	c := &client{address: address, port: port}
	for i := 0; i < 3 && server == "raftd"; i++ {
		c.conns = append(c.conns, must(grpc.NewClient(fmt.Sprint("passthrough:///", address, ":", port+i),
			grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())))
	}
	return c
}

func (c *client) close() {
	for _, conn := range c.conns {
		check(conn.Close())
	}
}

// write returns once a write is acknowledged.
func (c *client) write() {
	silent := -1
	for {
		ctx, cancel := context.WithTimeout(context.Background(), clientTimeout)
		began := time.Now()
		ok, leader := c.send(ctx)
		cancel()
		switch {
		case ok:
			return
		case time.Since(began) >= clientTimeout:
			silent = c.target
			c.target = (c.target + 1) % 3
		case leader >= 0 && leader != c.target && leader != silent:
			c.target = leader
		default:
			c.target = (c.target + 1) % 3
			time.Sleep(clientTimeout/32 + rand.N(clientTimeout/16))
		}
	}
}

// direct ignores any proxy in the environment.
var direct = http.Client{Transport: &http.Transport{}, Timeout: clientTimeout}

// send reports whether the target has acknowledged a write, and the leader that it names, or -1.
func (c *client) send(ctx context.Context) (ok bool, leader int) {
	if c.conns != nil {
		// Opening a session commits one entry, as a put does.
		reply, err := raftpb.NewKVClient(c.conns[c.target]).Do(ctx, &raftpb.Request{Op: raftpb.Op_OP_OPEN, Seq: 1})
		return err == nil && reply.Status == raftpb.Status_STATUS_OK, int(reply.GetLeader()) - 1
	}
	url := fmt.Sprint("http://", c.address, ":", c.port+3+c.target, "/v3/kv/put")
	reply, err := direct.Post(url, "application/json", strings.NewReader(`{"key": "YQ==", "value": "YQ=="}`))
	if err != nil {
		return false, -1
	}
	_, err = io.Copy(io.Discard, reply.Body)
	return errors.Join(err, reply.Body.Close()) == nil && reply.StatusCode == http.StatusOK, -1
}
