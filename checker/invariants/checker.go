package invariants

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/raft/raftdef"
)

// Checker checks observations of one cluster against Raft's invariants. It is not safe for concurrent use.
//
// After the first violation, every call returns that violation.
type Checker struct {
	on    properties
	first *Violation
	// nodes are by NodeID, as far as they were seen; the one at 0 is nobody.
	nodes []node
	// initial is what the cluster began with, nobody what a node goes by that waits to be added.
	initial, nobody *raftdef.Configuration

	// committed has the entries that some node's commit index has covered, by index. What nobody can need any more is
	// forgotten.
	committed chain
	// commits says in which terms they were committed: terms and indexes both grow.
	commits []commitment
	// configurations are those committed, by index, the initial one first.
	configurations []configured

	// spare is for a log that takes the place of another.
	spare chain

	leaders  map[raftdef.Term]raftdef.NodeID // election-safety
	led      raftdef.Term                    // the highest of them
	matching matching                        // log-matching
	applied  series[application]             // state-machine-safety and client-once, by index
	sessions sessions                        // client-once
	// told says that there were messages that the checker was told of.
	told bool
	// promised says that it was told of promises to hold entries.
	promised bool
	// leases says that leaders may serve reads by lease, promise how long whoever answers one elects no other.
	leases  bool
	promise time.Duration
	// step is the observation being checked. A local variable would escape to the heap.
	step step

	declaration
}

// mostNodes is the highest NodeID: a cluster has at most as many names.
const mostNodes = 99

// Malformed is the Property of a Violation for a self-contradictory observation, such as a durable index beyond the end
// of the log. The bug is in the node or in the adapter that observes it.
const Malformed = "malformed-observation"

// Properties returns the names of all properties, those of Figure 3 of the Raft paper first. The caller
// owns the slice.
func Properties() []string { return names() }

// New returns a Checker for a cluster with the initial voters n1 to n<voters>. Further nodes, up to n99, are added when
// first observed. It checks the named properties, or all if the slice is nil, and does not retain the slice. It fails
// unless voters is between 1 and 99 and every name is in [Properties].
func New(voters int, properties []string) (*Checker, error) {
	if voters < 1 || voters > mostNodes {
		return nil, fmt.Errorf("a cluster of %d voters cannot be checked: give 1 to %d", voters, mostNodes)
	}
	c := &Checker{
		initial:   &raftdef.Configuration{},
		nobody:    &raftdef.Configuration{},
		committed: newChain(),
		leaders:   map[raftdef.Term]raftdef.NodeID{},
		matching:  newMatching(),
		sessions:  sessions{},
	}
	for k := range voters {
		c.initial.Voters = append(c.initial.Voters, raftdef.Member{ID: raftdef.NodeID(k + 1), Incarnation: raftdef.FirstIncarnation})
	}
	c.configurations = []configured{{c.initial, 0}}
	c.nodes = make([]node, 0, voters+1)
	c.meet(raftdef.NodeID(voters))
	c.applied.add()
	for _, name := range properties {
		i := slices.Index(names(), name)
		if i < 0 {
			return nil, fmt.Errorf("unknown property %q: valid properties are %s", name, strings.Join(names(), ", "))
		}
		c.on |= 1 << i
	}
	if properties == nil {
		c.on = 1<<len(invariants) - 1
	}
	return c, nil
}

// Violation returns the first violation, nil when there was none.
func (c *Checker) Violation() *Violation { return c.first }

// Committed returns the highest commit index observed on any node.
func (c *Checker) Committed() raftdef.Index { return c.committed.last() }

// CommittedTerm returns the term of the committed entry at an index, 0 outside of 1..[Checker.Committed] and where
// every log was compacted.
func (c *Checker) CommittedTerm(i raftdef.Index) raftdef.Term { return c.committed.term(i) }

// Elections returns how many terms had a leader.
func (c *Checker) Elections() uint64 { return uint64(len(c.leaders)) }

// node returns what is known of a node, nil when there can be none of that name. The pointer is good until the next call.
func (c *Checker) node(id raftdef.NodeID) *node {
	if id-1 < raftdef.NodeID(len(c.nodes)-1) { // as nearly always; the one at 0 is nobody
		return &c.nodes[id]
	}
	return c.meet(id)
}

// meet is for a node that was not seen before.
func (c *Checker) meet(id raftdef.NodeID) *node {
	if id == raftdef.None || id > mostNodes {
		return nil
	}
	for raftdef.NodeID(len(c.nodes)) <= id {
		c.nodes = append(c.nodes, newNode(c, raftdef.NodeID(len(c.nodes))))
	}
	return &c.nodes[id]
}

// checks says whether a property is to be checked.
func (c *Checker) checks(p properties) bool { return c.on&p != 0 }

// record keeps v unless it is nil, waived or not the first. A check with several clauses records each, so that a waived
// one hides no other.
func (c *Checker) record(at Moment, v *Violation) {
	if v != nil {
		c.keepFirst(at, v)
	}
}

// report is like record, and returns the first violation.
func (c *Checker) report(at Moment, v *Violation) *Violation {
	if v != nil { // a call of record would keep this from being inlined
		c.keepFirst(at, v)
	}
	return c.first
}

// keepFirst is rarely called. Inlined, it would make every check save its registers.
//
//go:noinline
func (c *Checker) keepFirst(at Moment, v *Violation) {
	if c.first == nil && !c.waives(v) {
		v.Moment = at
		c.first = v
	}
}
