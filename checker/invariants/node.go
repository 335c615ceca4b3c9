package invariants

import "raftsim/raft/raftdef"

// node is what is known of one node.
type node struct {
	id raftdef.NodeID
	// boots is the number of its last boot.
	boots uint32
	// event is the one after which it was last observed.
	event uint64
	seen  state
	// log is its log as last observed. While the node is down, it and seen are what it had when it went. It reaches down
	// to the base before the node's own: a crash can undo the last compaction.
	log chain
	// configurations are those of its log, oldest first; the first is the one in force at the log's base.
	configurations []configured
	// proposed are the indexes of entries about members, for a node that goes by them once it has applied them.
	proposed []raftdef.Index
	// shown is the configuration last observed, to be recognized.
	shown *raftdef.Configuration
	// incarnation is which node of its name it is, or was before its disk was wiped; 0 when that was not told.
	incarnation raftdef.Incarnation
	// wiped says that its disk was erased since it was last up.
	wiped bool
	// putBack says that its disk was at any time put back to an older copy.
	putBack bool
	// erased is set once the disk has been wiped. Unlike a rollback, that also loses the initial configuration.
	erased bool
	// earlier are the nodes of its name whose disks are gone, oldest first.
	earlier []former
	// taken is the last index its state machine took in since it booted.
	taken   raftdef.Index
	keeping keeping
	backing backing
	before  earlierRounds
	// clockSet says that its clock was ever set.
	clockSet bool
	promises
	votes votes
	heard
	reading
	// leaderVotes outlasts restarts, as the votes on the disk do.
	leaderVotes map[raftdef.Term]leaderVote
}

// former is a node whose disk was wiped. What it acknowledged still counts with the leader it told, who may hear it late. log and
// durable are what it had.
type former struct {
	incarnation raftdef.Incarnation
	acked       acknowledgement
	log         chain
	durable     raftdef.Index
	replied     verified
}

// toldBy says whether a node told the leader of a term that it has what is in a log up to an index. Of what it told before it went on to a
// later term, only that it still had it is known; so it is where messages do not say what they promise.
func (c *Checker) toldBy(f *former, term raftdef.Term, log *chain, i raftdef.Index) bool {
	if max(f.acked.term, f.replied.term) > term || !c.promised {
		return f.durable >= i && holds(&f.log, log, i)
	}
	return f.acked.term == term && f.acked.index >= i || f.replied.covers(term, i)
}

func newNode(c *Checker, id raftdef.NodeID) node {
	return node{id: id, log: newChain(), configurations: []configured{{c.nobody, 0}}}
}

// state is an Observation without the log, to be compared with the next one.
type state struct {
	// boot is 0 while the node is down.
	boot uint32
	role raftdef.Role
	term raftdef.Term
	vote raftdef.NodeID
	base raftdef.Index
	last raftdef.Index
	// baseTerm is the term at base.
	baseTerm raftdef.Term
	// durable is what is on the disk by way of the log or of a snapshot, synced what is by way of the log.
	durable     raftdef.Index
	synced      raftdef.Index
	durableTerm raftdef.Term
	durableVote raftdef.NodeID
	commit      raftdef.Index
	applied     raftdef.Index
	// configuredAt is where the node says that its configuration came from.
	configuredAt raftdef.Index
}

// leads says whether the node is up and leads a term.
func (s *state) leads() bool { return s.boot != 0 && s.role == raftdef.Leader }

// take sets field by field: a struct made elsewhere and copied here would be copied in wider words than it
// was written in, which makes the processor wait.
func (s *state) take(o *Observation) {
	s.boot, s.role, s.term, s.vote, s.base = o.Boot, o.Role, o.Term, o.Vote, o.Base
	s.baseTerm, s.durableTerm, s.durableVote = o.BaseTerm, o.DurableTerm, o.DurableVote
	s.configuredAt = o.ConfigurationIndex
	s.takeProgress(o)
}

func (s *state) takeProgress(o *Observation) {
	s.last, s.synced, s.durable, s.commit, s.applied = o.LastIndex, o.DurableIndex, durable(o), o.Commit, o.Applied
}

// durable is up to where a node has its log on the disk, or a snapshot in its place.
func durable(o *Observation) raftdef.Index { return max(o.DurableIndex, o.Base) }

// termAt is the term at an index that a node's log has or begins after; nearly always it is asked about where it begins.
func (n *node) termAt(i raftdef.Index) raftdef.Term {
	if i == n.seen.base {
		return n.seen.baseTerm
	}
	return n.log.at(i).term
}

// Down records that a node crashed or halted. Its last durable state applies until it is observed after a restart.
// Unknown and stopped nodes are ignored.
func (c *Checker) Down(at Moment, id raftdef.NodeID) {
	n := c.known(id)
	if n == nil {
		return
	}
	n.seen.boot, n.taken = 0, 0
	// What a node has in memory only starts over; its term and vote there are asked about within a boot
	// only.
	n.seen.role, n.seen.commit, n.seen.applied = raftdef.Follower, 0, 0
	n.down()
	n.heard.forget()
	n.reading.forget()
}

// Wiped records that a node's disk was erased, and marks the node as down. Its next boot is a new incarnation, unbound
// by earlier votes and acknowledgements.
func (c *Checker) Wiped(at Moment, id raftdef.NodeID) {
	c.Down(at, id)
	n := c.node(id)
	if n == nil {
		return
	}
	if n.boots > 0 && !n.wiped {
		n.earlier = append(n.earlier, former{n.incarnation, n.acked, n.log, n.seen.durable, n.replied})
		n.log = newChain()
	}
	n.wiped = true
	n.erased = true
	n.promises = promises{pending: n.pending[:0]}
	n.keeping = keeping{}
	n.seen = state{}
	n.log.begin(0, link{}, true)
	n.configurations = append(n.configurations[:0], configured{c.nobody, 0})
}

// PutBack records that a node's disk was rolled back to an older copy. The node keeps its ID and incarnation, but is no
// longer checked against its earlier votes and acknowledgements. Its leader may still count them, as after a wipe.
func (c *Checker) PutBack(at Moment, id raftdef.NodeID) {
	if n := c.node(id); n != nil {
		erased := n.erased
		c.Wiped(at, id)
		n.erased = erased
		n.putBack = true
	}
}

// known returns a node that was seen or is one of those the cluster began with, otherwise nil.
func (c *Checker) known(id raftdef.NodeID) *node {
	if id == raftdef.None || id >= raftdef.NodeID(len(c.nodes)) {
		return nil
	}
	return &c.nodes[id]
}
