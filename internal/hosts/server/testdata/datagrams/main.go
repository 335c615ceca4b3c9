// Datagrams holds Raft's elections in JSON over UDP. With -forget, a node votes for every candidate of its term.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strings"
	"time"
)

type message struct {
	Type    string `json:"type"`
	From    string `json:"from"`
	Term    int    `json:"term"`
	Granted *bool  `json:"vote_granted,omitempty"`
}

func main() {
	forget := flag.Bool("forget", false, "vote more than once in a term")
	flag.Parse()
	me, peers := os.Getenv("ME"), strings.Fields(os.Getenv("PEERS"))
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{Port: 5555})
	if err != nil {
		log.Fatal(err)
	}
	send := func(m message, to ...string) {
		m.From = me
		data, err := json.Marshal(m)
		for _, name := range to {
			if address, unresolved := net.ResolveUDPAddr("udp4", name+":5555"); err == nil && unresolved == nil {
				_, err = conn.WriteToUDP(data, address)
			}
		}
		if err != nil {
			log.Print(err)
		}
	}
	var (
		term     int
		votedFor string
		voters   []string
	)
	leads := func() bool { return 2*len(voters) > len(peers)+1 }
	timeout := func() time.Time { return time.Now().Add(200*time.Millisecond + rand.N(200*time.Millisecond)) }
	for deadline, buffer := timeout(), make([]byte, 1024); ; {
		if err := conn.SetReadDeadline(deadline); err != nil {
			log.Fatal(err)
		}
		var m message
		n, err := conn.Read(buffer)
		if err == nil && json.Unmarshal(buffer[:n], &m) == nil && m.Term > term {
			term, votedFor, voters = m.Term, "", nil
		}
		switch {
		case err != nil && leads():
			send(message{Type: "append_entries", Term: term}, peers...)
			deadline = time.Now().Add(50 * time.Millisecond)
		case err != nil:
			term, votedFor, voters, deadline = term+1, me, []string{me}, timeout()
			send(message{Type: "request_vote", Term: term}, peers...)
		case m.Term < term:
		case m.Type == "append_entries":
			deadline = timeout()
		case m.Type == "request_vote":
			granted := votedFor == "" || votedFor == m.From || *forget
			if granted {
				votedFor, deadline = m.From, timeout()
			}
			send(message{Type: "vote_response", Term: term, Granted: &granted}, m.From)
		case m.Granted != nil && *m.Granted && voters != nil && !slices.Contains(voters, m.From):
			voters = append(voters, m.From)
			if leads() {
				deadline = time.Now()
			}
		}
	}
}
