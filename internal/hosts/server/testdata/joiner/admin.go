package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/rpc"
	"strings"

	"github.com/hashicorp/raft"
)

// Admin serves the member commands in protocols other than HTTP.
type Admin struct{ node *raft.Raft }

// Member is the argument of all commands.
type Member struct {
	ID      raft.ServerID
	Address raft.ServerAddress
}

func (a *Admin) AddVoter(m Member, _ *bool) error {
	return a.node.AddVoter(m.ID, m.Address, 0, timeout).Error()
}

func (a *Admin) RemoveServer(m Member, _ *bool) error {
	return a.node.RemoveServer(m.ID, 0, timeout).Error()
}

func serveAdmin(node *raft.Raft) {
	a := &Admin{node}
	listener, err := net.Listen("tcp", *ip+":7002")
	check(err)
	switch *admin {
	case "grpc":
		server := http.Server{Handler: a, Protocols: &http.Protocols{}}
		server.Protocols.SetUnencryptedHTTP2(true)
		check(server.Serve(listener))
	case "rpc":
		check(rpc.Register(a))
		rpc.Accept(listener)
	}
	for {
		conn, err := listener.Accept()
		check(err)
		go func() {
			defer conn.Close()
			if words := readCommand(bufio.NewReader(conn)); words == nil {
				return
			} else if err := a.execute(words); err != nil {
				fmt.Fprintf(conn, "-ERR %v\r\n", err)
				return
			}
			fmt.Fprint(conn, "+OK\r\n")
		}()
	}
}

// readCommand returns the words of a line or of a Redis command, or nil for the other protocol.
func readCommand(in *bufio.Reader) (words []string) {
	line, err := in.ReadString('\n')
	var count, size int
	if isArray, _ := fmt.Sscanf(line, "*%d", &count); err != nil || (isArray == 1) != (*admin == "redis") {
		return nil
	}
	if *admin == "line" {
		return strings.Fields(line)
	}
	words = make([]string, count)
	for i := range words {
		if _, err := fmt.Fscanf(in, "$%d\n%s\n", &size, &words[i]); err != nil {
			return nil
		}
	}
	return words
}

// execute takes the address before the ID, which is the less usual order.
func (a *Admin) execute(words []string) error {
	switch {
	case len(words) < 2 || words[0] != "MEMBER":
		return errors.New("unknown command")
	case words[1] == "ADD" && len(words) == 4:
		return a.AddVoter(Member{raft.ServerID(words[3]), raft.ServerAddress(words[2])}, nil)
	case words[1] == "REMOVE" && len(words) == 3:
		return a.RemoveServer(Member{ID: raft.ServerID(words[2])}, nil)
	}
	return errors.New("wrong number of arguments")
}

// ServeHTTP serves admin.proto, whose fields are strings of less than 128 bytes.
func (a *Admin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	const prefixSize = 5
	body, err := io.ReadAll(r.Body)
	check(err)
	fields := map[byte]string{}
	for body = body[prefixSize:]; len(body) > 0; body = body[2+body[1]:] {
		fields[body[0]>>3] = string(body[2 : 2+body[1]])
	}
	switch m := (Member{raft.ServerID(fields[1]), raft.ServerAddress(fields[2])}); r.URL.Path[1:] {
	case "Admin/AddVoter":
		err = a.AddVoter(m, nil)
	case "Admin/RemoveServer":
		err = a.RemoveServer(m, nil)
	default:
		err = a.node.LeadershipTransferToServer(m.ID, m.Address).Error()
	}
	w.Header().Set("Content-Type", "application/grpc")
	if err != nil {
		w.Header().Set("Grpc-Status", "2")
		return
	}
	w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
	_, _ = w.Write(make([]byte, prefixSize)) // the client may have left
}
