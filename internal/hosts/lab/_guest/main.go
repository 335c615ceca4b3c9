// This program is a key-value server on top of a solution. The build replaces the import paths that start with LAB, and
// adds a file with the constants that describe the solution.
//
// Its arguments are the node's index, the addresses of all nodes, the number of entries between snapshots, and the
// directory of the persister.

package main

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"reflect"
	"strconv"
	"strings"

	labrpc "LAB/labrpc"
	persister "LAB/persister"
	solution "LAB/raft"
)

const defaultSnapshotEvery = 20

type raft interface {
	Start(command any) (index, term int, isLeader bool)
	GetState() (term int, isLeader bool)
}

func main() {
	me := must(strconv.Atoi(os.Args[1]))
	var peers []*labrpc.ClientEnd
	for _, address := range strings.Split(os.Args[2], ",") {
		peers = append(peers, &labrpc.ClientEnd{Address: address})
	}
	s := newStore(cmp.Or(must(strconv.Atoi(os.Args[3])), defaultSnapshotEvery))
	var d disk
	state, snapshot := d.open(os.Args[4])
	if len(snapshot) > 0 && takesSnapshots {
		s.restore(snapshot, anyIndex)
	}
	go s.calls.watch(&d)
	s.calls.run("Make", func() {
		s.raft = start(solution.Make, peers, me, persister.RaftsimPersister(state, snapshot, d.save), s.receive)
	})
	close(s.made)
	go s.calls.probe(s.raft)
	go accept(":8000", func(conn net.Conn) { serveClient(conn, s) })
	accept(peers[me].Address, func(conn net.Conn) { labrpc.Serve(conn, s.raft, s.calls.runHandler) })
}

// start calls Make. As in the course's tests, the apply channel has no buffer.
func start[Message any, Channel ~chan Message | ~chan<- Message, Raft raft](
	create func([]*labrpc.ClientEnd, int, *persister.Persister, Channel) Raft,
	peers []*labrpc.ClientEnd, me int, p *persister.Persister, receive func(reflect.Value),
) raft {
	applyCh := make(chan Message)
	go func() {
		for m := range applyCh {
			receive(reflect.Indirect(reflect.ValueOf(m)))
		}
	}()
	return create(peers, me, p, applyCh)
}

func accept(address string, serve func(net.Conn)) {
	listener := must((&net.ListenConfig{KeepAlive: -1}).Listen(context.Background(), "tcp", address))
	for {
		go serve(must(listener.Accept()))
	}
}

// serveClient answers one line with an operation, or an HTTP request for the digest.
func serveClient(conn net.Conn, s *store) {
	line, err := bufio.NewReader(conn).ReadString('\n')
	if err == nil && strings.HasPrefix(line, "GET /") {
		body := s.digest()
		_, err = fmt.Fprintf(conn, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s",
			len(body), body)
	} else if err == nil {
		_, err = fmt.Fprintln(conn, s.execute(strings.TrimSpace(line)))
	}
	if err != nil {
		println("a client has disconnected")
	}
	check(conn.Close())
}

// reports stays open if the solution redirects os.Stderr.
var reports = os.NewFile(2, "stderr")

// report prints a line for the monitor in package lab. The first newline ends any partial line of the solution.
func report(format string, args ...any) { must(fmt.Fprintf(reports, "\n[lab] "+format+"\n", args...)) }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
