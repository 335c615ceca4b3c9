package spec

import (
	"fmt"
	"strings"
)

// Bounds keep a search finite. A step that leads beyond them is not taken.
type Bounds struct {
	// Servers is the cluster size, from 1 to MaxServers. Voters is the initial voter set; empty means all servers.
	Servers int
	Voters  Set
	// Terms, Entries and Messages bound the highest term, the entries of a log, and the different messages ever sent.
	Terms    Term
	Entries  Index
	Messages int
	// Restarts limits the total number of restarts.
	Restarts int
	// Prompt makes every write durable immediately, as in raft.tla.
	Prompt bool
	// StepDowns enables the StepDown action.
	StepDowns bool
	// Snapshots enables snapshots.
	Snapshots bool
	// Reads limits the read requests, and the read rounds per term, up to MaxReads.
	Reads int
	// Leases enables leader leases.
	Leases bool
	// Configurations lists the configurations that leaders may propose.
	Configurations []Set
}

// nodes are the servers there are.
func (b *Bounds) nodes() []Node { return allNodes[:b.Servers] }

var allNodes = [MaxServers]Node{1, 2, 3, 4}

// allow says whether a state is within the bounds.
func (b *Bounds) allow(s *State) bool {
	if int(s.Messages) > b.Messages || int(s.Restarts) > b.Restarts {
		return false
	}
	for k := range s.Servers {
		if v := &s.Servers[k]; v.Term > b.Terms || v.Log.Len > b.Entries {
			return false
		}
	}
	return true
}

// Init returns the initial state.
func Init(b *Bounds) State {
	var s State
	s.Initial.Voters = b.Voters
	if b.Voters == 0 {
		s.Initial.Voters = SetOf(b.nodes()...)
	}
	return s
}

// String describes the bounds.
func (b *Bounds) String() string {
	count := func(n int, one string) string {
		if n == 1 {
			return "1 " + one
		}
		if one == "entry" {
			return fmt.Sprintf("%d entries", n)
		}
		return fmt.Sprintf("%d %ss", n, one)
	}
	parts := []string{count(b.Servers, "server")}
	if b.Voters != 0 {
		parts = append(parts, "at first "+count(b.Voters.Len(), "voter"))
	}
	parts = append(parts, count(int(b.Terms), "term"), count(int(b.Entries), "entry"), count(b.Messages, "message"))
	for _, more := range []struct {
		there bool
		words string
	}{
		{b.Restarts > 0, count(b.Restarts, "restart")},
		{!b.Prompt, "asynchronous disk writes"},
		{b.StepDowns, "step-downs"},
		{b.Snapshots, "snapshots"},
		{b.Reads > 0, count(b.Reads, "read")},
		{b.Leases, "leases"},
		{len(b.Configurations) > 0, count(len(b.Configurations), "other configuration")},
	} {
		if more.there {
			parts = append(parts, more.words)
		}
	}
	return strings.Join(parts, ", ")
}
