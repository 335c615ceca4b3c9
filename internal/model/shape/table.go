package shape

import (
	"slices"
	"strings"

	"raftsim/internal/model/interruption"
)

// Row describes one trait.
type Row struct {
	Trait Traits
	Name  string
	// These list the tests in which the trait can matter, by the role of the odd node and separated by spaces. A word
	// without a slash is an activity. A trait matters where that role runs the code which the trait reorders.
	leader, target, follower string
}

// Table returns the traits.
func Table() []Row {
	return []Row{
		{
			Trait: CompactsEarly, Name: "compacts-early", // others refer to entries that it no longer has
			leader: "write election catch-up repair join leader-removal rules/late-replies rules/previous-entry",
			target: "write restart catch-up repair join transfer rules/late-appends rules/durable-entries",
		},
		{
			Trait: CompactsLate, Name: "compacts-late", // it refers to entries that the others no longer have
			leader: "restart removal", target: "compaction snapshot promotion rules/snapshots",
		},
		{
			Trait: SyncsSlowly, Name: "syncs-slowly", // messages overtake its writes
			leader: "write election compaction leader-removal rules/power-failure",
			target: "formation write repair snapshot join transfer rules/durable-entries",
		},
		{
			Trait: AppliesSlowly, Name: "applies-slowly", // its state is older than its commit index
			leader: "write read compaction join removal leader-removal rules/answer-after-commit rules/one-change",
			target: "restart read compaction snapshot promotion transfer rules/fresh-reads rules/writes-once " +
				"rules/members-in-snapshots",
			follower: "election removal",
		},
		{
			Trait: RepliesLate, Name: "replies-late", // its peers have moved on when they hear from it
			target:   "formation read catch-up repair compaction snapshot transfer",
			follower: "election removal",
		},
		{
			Trait: TimesOutEarly, Name: "times-out-early", // it campaigns with the least state
			target:   "formation restart snapshot join promotion removal",
			follower: "election transfer leader-removal",
		},
		{
			Trait: TimesOutLate, Name: "times-out-late", // it keeps its role after the others have moved on
			leader: "election leader-removal", target: "transfer",
		},
		{
			Trait: LosesReplies, Name: "loses-replies", // it is further ahead than its leader knows
			target: "write repair compaction snapshot join transfer",
		},
		{
			Trait: HearsNothing, Name: "hears-nothing", // it is further behind than its messages suggest
			leader: "write leader-removal", target: "write",
		},
	}
}

// Tests returns the names of the tests in which the trait can matter for a node in a role.
func (r Row) Tests(role Role) []string {
	return testNames(map[Role]string{Leader: r.leader, Target: r.target, Follower: r.follower}[role])
}

func testNames(list string) []string {
	names := strings.Fields(list)
	for i, name := range names {
		if !strings.Contains(name, "/") {
			names[i] = interruption.Trial{Activity: name}.Path()
		}
	}
	return names
}

// The tests that count majorities. Two nodes survive no failure, so they get only tests that heal them.
const (
	testsOfTwo  = "cases/leader-failure cases/log-inconsistency removal leader-removal"
	testsOfFour = "election read repair join"
)

// Pair is a test in a shape.
type Pair struct {
	Test string
	Shape
}

// Pairs returns few runs that give each of some traits all the tests in which it can matter, and then the runs of the
// even sizes. The traits of one test and role share a run. A one-way link keeps most activities from completing, so it
// gets a further run, with the traits that still matter then.
func Pairs(supported Traits) (pairs []Pair) {
	for _, row := range supported.Rows() {
		for _, role := range []Role{Target, Leader, Follower} {
			for _, test := range row.Tests(role) {
				pairs = addPair(pairs, Pair{test, Shape{Traits: row.Trait, Role: role}})
			}
		}
	}
	for i, tests := range []string{testsOfTwo, testsOfFour} {
		for _, test := range testNames(tests) {
			pairs = append(pairs, Pair{test, Shape{Nodes: 2 * (i + 1)}})
		}
	}
	return pairs
}

func addPair(pairs []Pair, p Pair) []Pair {
	switch i := slices.IndexFunc(pairs, func(other Pair) bool { return other.Test == p.Test && other.Role == p.Role }); {
	case i < 0:
	case p.Traits.Has(OneWay):
		p.Traits |= pairs[i].Traits & (Compaction | AppliesSlowly)
	default:
		pairs[i].Traits |= p.Traits
		return pairs
	}
	return append(pairs, p)
}
