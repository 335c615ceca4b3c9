// Testraft is a small replicated key-value store with switchable bugs. It measures how many ordinary Raft bugs raftsim
// finds in a real server, and whether it explains them correctly.
//
// With no switch it is correct. It is built as course projects are: one HTTP request with a JSON body per message,
// concurrent requests with a deadline, one lock, and state in files that are replaced whole.
//
//	go build -o testraft . && ./testraft -bugs
//	raftsim run --server 'server.yaml -bug vote-cleared'
package main

import (
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"
)

// config holds the settings of a node. Only peers changes while it runs.
type config struct {
	id             string
	address        string
	peers          []string // addresses of the other members
	dynamic, joins bool
	dir            string
	electionMin    time.Duration
	electionMax    time.Duration
	heartbeat      time.Duration
	rpcTimeout     time.Duration
	snapshotEvery  int
	refusalStatus  int
	commitOffset   int
}

func main() {
	log.SetFlags(0)
	var c config
	flag.StringVar(&c.id, "id", "n1", "name of this node")
	flag.StringVar(&c.dir, "dir", ".", "data directory")
	flag.DurationVar(&c.electionMin, "election-min", 500*time.Millisecond, "shortest election timeout")
	flag.DurationVar(&c.electionMax, "election-max", time.Second, "longest election timeout")
	flag.DurationVar(&c.heartbeat, "heartbeat", 150*time.Millisecond, "heartbeat interval")
	flag.DurationVar(&c.rpcTimeout, "rpc-timeout", 3*time.Second, "deadline of a request to another node")
	flag.IntVar(&c.snapshotEvery, "snapshot-every", 20, "applied entries between snapshots; 0 for no snapshots")
	flag.IntVar(&c.refusalStatus, "refusal-status", notLeader.status, "HTTP status of the reply \"not the leader\"")
	flag.IntVar(&c.commitOffset, "commit-offset", 0, "number that is added to the commit index on the wire")
	flag.StringVar(&protobufType, "protobuf", "", "send testdata/peers.proto instead of JSON, with this content type")
	flag.Func("paths", "paths of the requests between nodes, such as append=/replicate,heartbeat=/beat", setPaths)
	listen := flag.String("listen", "127.0.0.1:7000", "address for clients and other nodes")
	peers := flag.String("peers", "", "addresses of the other nodes, separated by commas")
	bugNames := flag.String("bug", os.Getenv("BUG"), "bugs to switch on, separated by commas (default $BUG)")
	quirkNames := flag.String("quirk", os.Getenv("QUIRK"), "correct variations to switch on (default $QUIRK)")
	optionNames := flag.String("option", "", "options to switch on, separated by commas:\n"+options.String())
	listBugs := flag.Bool("bugs", false, "list the bugs and exit")
	listQuirks := flag.Bool("quirks", false, "list the correct variations and exit")
	flag.BoolVar(&c.dynamic, "members", false, "support membership changes, leadership transfers and lease reads")
	flag.BoolVar(&c.joins, "join", false, "start without members, and wait for a leader")
	listMembers := flag.Bool("member-switches", false, "list the bugs and variations that need -members, and exit")
	listClauses := flag.Bool("clause-bugs", false, "list further bugs, which complete Figures 2 and 13, and exit")
	flag.Parse()
	if c.dynamic {
		bugs, quirks = append(bugs, memberBugs...), append(quirks, memberQuirks...)
		*quirkNames += ",noop,checkquorum,fast-backtracking"
	}

	switch {
	case *listBugs:
		fmt.Print(bugs)
		return
	case *listMembers:
		fmt.Print(memberBugs, "\n", memberQuirks)
		return
	case *listClauses:
		fmt.Print(clauseBugs)
		return
	case *listQuirks:
		fmt.Print(quirks)
		return
	case c.heartbeat <= 0 || c.electionMin <= 0 || c.electionMax < c.electionMin:
		log.Fatal("-heartbeat and -election-min must be positive, and -election-max at least -election-min")
	}
	if err := slices.Concat(bugs, clauseBugs).enable(split(*bugNames)); err != nil {
		log.Fatalf("%v; -bugs lists the names", err)
	}
	if err := quirks.enable(split(*quirkNames)); err != nil {
		log.Fatalf("%v; -quirks lists the names", err)
	}
	if err := options.enable(split(*optionNames)); err != nil {
		log.Fatalf("%v; -help lists the names", err)
	}
	c.address, c.peers = *listen, split(*peers)
	c.useNames()
	n, err := start(c)
	if err != nil {
		log.Fatal(err)
	}
	server := &http.Server{Addr: *listen, Handler: n.routes(), Protocols: new(http.Protocols)}
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(oneConnection.on)
	log.Fatal(server.ListenAndServe())
}

func split(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
}
