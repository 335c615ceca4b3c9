// Package shape describes clusters whose nodes are unequal. One node, the odd one, has traits that set it apart for a
// whole run, such as an earlier compaction or a slower disk. An even size is a shape too.
//
// [Table] lists the traits, and [Pairs] crosses them with the tests in which they can matter. Package timeline gives
// the traits their effect.
package shape

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/util/phrase"
	"raftsim/raft/raftdef"
)

// Traits is a set of ways in which the odd node differs.
type Traits uint16

// The traits. Their names are permanent, because scenario files contain them.
const (
	CompactsEarly Traits = 1 << iota
	CompactsLate
	SyncsSlowly
	AppliesSlowly
	RepliesLate
	TimesOutEarly
	TimesOutLate
	LosesReplies
	HearsNothing
)

// Groups of traits. A node has at most one trait of each of the first three.
const (
	Compaction = CompactsEarly | CompactsLate
	Timing     = TimesOutEarly | TimesOutLate
	OneWay     = LosesReplies | HearsNothing

	// Slow holds the traits under which a correct cluster still makes progress, but may take longer.
	Slow = SyncsSlowly | AppliesSlowly | RepliesLate
	// Disruptive holds those under which Raft guarantees no progress. They end before any is required.
	Disruptive = Timing | OneWay
)

// Has reports whether the sets have a trait in common.
func (t Traits) Has(some Traits) bool { return t&some != 0 }

// Rows returns the rows of the traits, in the order of the [Table].
func (t Traits) Rows() []Row {
	if t == 0 {
		return nil
	}
	return slices.DeleteFunc(Table(), func(r Row) bool { return !t.Has(r.Trait) })
}

// Names returns the names of the traits.
func (t Traits) Names() (names []string) {
	for _, r := range t.Rows() {
		names = append(names, r.Name)
	}
	return names
}

// Check returns an error if two of the traits contradict each other.
func (t Traits) Check() error {
	for _, group := range []Traits{Compaction, Timing, OneWay} {
		if t&group == group {
			return fmt.Errorf("%s exclude each other; remove one", strings.Join(group.Names(), " and "))
		}
	}
	return nil
}

// All holds every trait.
const All = Compaction | Slow | Disruptive

// Named returns the traits with some names. It ignores unknown names.
func Named(names ...string) (t Traits) {
	for _, r := range Table() {
		if slices.Contains(names, r.Name) {
			t |= r.Trait
		}
	}
	return t
}

// Role is the part that the odd node has when the test of a rule or an activity begins. The zero value is any.
type Role string

// The roles. The target is the follower that the test acts on, and Follower is any other.
const (
	Leader   Role = "leader"
	Target   Role = "target"
	Follower Role = "follower"
)

// Roles returns the names of the roles.
func Roles() []string { return []string{string(Leader), string(Target), string(Follower)} }

// Odd is the odd node of a scenario. In the zero value, all nodes are equal.
type Odd struct {
	Node   raftdef.NodeID
	Traits Traits
	Role   Role
}

// Without returns the node less some traits, or the zero value if none is left.
func (o Odd) Without(some Traits) Odd {
	o.Traits &^= some
	if o.Traits == 0 {
		return Odd{}
	}
	return o
}

// String returns a clause such as "n3 compacts early and syncs slowly".
func (o Odd) String() string {
	return o.Node.String() + " " + strings.ReplaceAll(phrase.And(o.Traits.Names()), "-", " ")
}

// Draw returns one to three compatible traits out of some, or none if that set is empty. below returns a random number
// in [0,n).
func Draw(from Traits, below func(n int) int) (t Traits) {
	rows := from.Rows()
	for range min(1+below(3), len(rows)) {
		if more := t | rows[below(len(rows))].Trait; more.Check() == nil {
			t = more
		}
	}
	return t
}
