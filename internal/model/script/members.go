package script

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/model/rule"
	"raftsim/raft/raftdef"
)

// findJoiners finds the nodes that the timeline has join, before anything is read that may name them. What is wrong with
// an entry is told when it is read.
func (r *reader) findJoiners(n *node) {
	r.joining = map[raftdef.NodeID]bool{}
	if n != nil {
		r.findJoinersIn(n.items)
	}
	r.to.Cluster.Names = r.to.Cluster.Nodes
	// determinism: a maximum does not care for the order
	for id := range r.joining {
		r.to.Cluster.Names = max(r.to.Cluster.Names, int(id))
	}
}

// Recruiter is a [Want] that has further nodes join.
type Recruiter interface{ Spares() int }

// Spares implements [Recruiter]. A trial that is repeated needs a further node.
func (r Rule) Spares() int {
	if named := rule.Named(r.Name); named != nil && named.Needs&rule.Members != 0 {
		return 3
	}
	return 0
}

// AllNodes returns the highest node number of a run. The nodes of each [Recruiter] follow those that the file names.
func AllNodes(s *Scenario) int {
	count := s.Cluster.Names
	for _, e := range s.Expect {
		if want, ok := e.Want.(Recruiter); ok {
			count = min(count+want.Spares(), mostNodes)
		}
	}
	return count
}

// OriginalNodes is [AllNodes] without the nodes that only added entries name.
func OriginalNodes(s *Scenario) int { return AllNodes(s) - s.Cluster.Names + OriginalNames(s) }

// OriginalNames is [Cluster].Names without those nodes.
func OriginalNames(s *Scenario) int {
	if len(s.Timeline) == 0 || !s.Timeline[len(s.Timeline)-1].Added() {
		return s.Cluster.Names
	}
	names := s.Cluster.Nodes
	for i := range s.Timeline {
		if j, ok := s.Timeline[i].Action.(Join); ok && !s.Timeline[i].Added() {
			for _, part := range Parts(j.Nodes) {
				names = max(names, int(part.Node))
			}
		}
	}
	return names
}

func (r *reader) findJoinersIn(items []*node) {
	for _, n := range items {
		for _, p := range n.pairs {
			switch p.key {
			case "timeline":
				r.findJoinersIn(p.value.items)
			case "join":
				v := p.value
				for _, q := range v.pairs {
					if q.key == "nodes" {
						v = q.value
					}
				}
				for _, name := range append([]*node{v}, v.items...) {
					if id, ok := nodeNumber(name.text); ok && id > raftdef.NodeID(r.to.Cluster.Nodes) {
						r.joining[id] = true
					}
				}
			}
		}
	}
}

// nodeNumber reads a name from n1 to n99.
func nodeNumber(s string) (raftdef.NodeID, bool) {
	digits, named := strings.CutPrefix(s, "n")
	if !named || !decimal(digits) {
		return 0, false
	}
	v, err := strconv.Atoi(digits)
	return raftdef.NodeID(v), err == nil && v >= 1 && v <= mostNodes
}

var (
	joinKeys   = []string{"nodes", "as", "instead_of", "catch_up", "start"}
	joinAsWord = []string{"voter", "learner"}
)

// join reads who joins: a name, a list of names, {nodes: ..., as: learner} or {nodes: ..., instead_of: SELECTOR}.
func (r *reader) join(n *node) (Action, bool) {
	var j Join
	who, sound := n, true
	if n.kind == mapping {
		f, _ := r.mapping(n, "join", joinKeys)
		if who = f.get("nodes"); who == nil {
			if !f.odd {
				r.on(n, "nodes is missing; write {nodes: n6, as: learner}")
			}
			return nil, false
		}
		if as := f.get("as"); as != nil {
			word, ok := r.word(as, "kind of member", joinAsWord)
			j.Learner, sound = word == "learner", ok
		}
		if catchUp := f.get("catch_up"); catchUp != nil {
			j.Direct = !r.yes(catchUp)
			if j.Learner {
				r.on(catchUp, "only a voter waits to catch up; leave out catch_up or as")
				sound = false
			}
		}
		if start := f.get("start"); start != nil {
			j.Down = !r.yes(start)
		}
		if of := f.get("instead_of"); of != nil {
			s, ok := r.selector(of)
			j.InsteadOf, sound = &s, sound && ok
			if j.Learner {
				r.on(of, "a learner cannot replace a member; leave out as, or use remove")
				sound = false
			}
		}
	}
	s, picks, ok := r.picks(who)
	for _, p := range picks {
		if ok && p.Kind != SelNode && p.Kind != SelAwaited {
			r.on(p.at, "a joining node must be named, like n6, or be node(NAME) of an await")
			return nil, false
		}
	}
	j.Nodes = s
	if sound = ok && sound && r.distinct(picks); sound && j.InsteadOf != nil {
		sound = r.apart(j, n)
	}
	return j, sound
}

// format returns the join in scenario syntax.
func (j Join) format() string {
	var keys []string
	if j.InsteadOf != nil {
		keys = append(keys, "instead_of: "+j.InsteadOf.String())
	} else if j.Learner {
		keys = append(keys, "as: learner")
	}
	if j.Direct {
		keys = append(keys, "catch_up: false")
	}
	if j.Down {
		keys = append(keys, "start: false")
	}
	if len(keys) == 0 {
		return j.Nodes.String()
	}
	return "{nodes: " + j.Nodes.String() + ", " + join(keys) + "}"
}

// apart says whether nobody is named both to come and to leave.
func (r *reader) apart(j Join, n *node) bool {
	for _, comes := range append([]Selector{j.Nodes}, j.Nodes.List...) {
		for _, leaves := range append([]Selector{*j.InsteadOf}, j.InsteadOf.List...) {
			named := comes.Kind == SelNode || comes.Kind == SelAwaited
			if named && comes.Kind == leaves.Kind && comes.Node == leaves.Node && comes.Name == leaves.Name {
				r.on(n, "%v cannot replace itself; to add a wiped node again, leave out instead_of", comes)
				return false
			}
		}
	}
	return true
}

var clockKeys = []string{"drift", "jump", "offset"}

func (r *reader) clock(n *node) (Action, bool) {
	f, ok := r.changeMapping(n, "clock", clockKeys)
	if !ok {
		return nil, false
	}
	var c SetClock
	sound := !f.odd
	if n := f.get("drift"); n != nil {
		v, ok := r.signed(n, func(n *node) (int64, bool) {
			p, ok := r.percent(n)
			if ok && p > mostDrift {
				r.on(n, "%v exceeds the maximum drift of %v", p, mostDrift)
				ok = false
			}
			return int64(p), ok
		})
		c.Drift, sound = &v, sound && ok
	}
	if n := f.get("jump"); n != nil {
		v, ok := r.signedTime(n)
		c.Jump, sound = v, sound && ok
	}
	if n := f.get("offset"); n != nil {
		v, ok := r.signedTime(n)
		c.Offset, sound = &v, sound && ok
		if f.get("jump") != nil {
			r.on(n, "jump and offset both set the clock; give one of them")
			sound = false
		}
	}
	return c, sound
}

// signedTime reads a time that may have a minus in front.
func (r *reader) signedTime(n *node) (time.Duration, bool) {
	v, ok := r.signed(n, func(n *node) (int64, bool) {
		t, ok := r.time(n, "ms", time.Nanosecond)
		return int64(t), ok
	})
	return time.Duration(v), ok
}

// signed reads a value that may have a minus in front.
func (r *reader) signed(n *node, read func(*node) (int64, bool)) (int64, bool) {
	text, negative := strings.CutPrefix(n.text, "-")
	if n.kind != scalar || !negative {
		return read(n)
	}
	positive := *n
	positive.text = text
	v, ok := read(&positive)
	return -v, ok
}

// knows says whether a node of that number is there from the start or joins.
func (r *reader) knows(id raftdef.NodeID) bool {
	return id >= 1 && id <= raftdef.NodeID(r.to.Cluster.Nodes) || r.joining[id]
}

// joiners lists those who join, in order, for messages: "", or ", and n6, n7 that join".
func (r *reader) joiners() string {
	ids := slices.Sorted(maps.Keys(r.joining))
	if len(ids) == 0 {
		return ""
	}
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = id.String()
	}
	verb := " that join"
	if len(ids) == 1 {
		verb = " that joins"
	}
	return ", and " + strings.Join(names, ", ") + verb
}
