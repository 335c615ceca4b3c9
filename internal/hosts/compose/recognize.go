package compose

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Link is an ordered pair of containers.
type Link struct{ From, To string }

// Traffic is what a fault-free run of all containers has shown.
type Traffic struct {
	// Votes holds the links that carried a vote request, and Appends those that carried a leader's request.
	Votes, Appends map[Link]bool
	// Connections holds the links over which a TCP connection was opened.
	Connections map[Link]bool
	// Outsiders cannot be nodes, whatever they sent: they have ended, listen on no port, or only pass messages on.
	Outsiders map[string]bool
}

// ErrNoRaft means that no containers have exchanged Raft's messages.
var ErrNoRaft = errors.New("no service speaks Raft")

// Recognize returns the containers of each node, in the order of their names. A node's first container is the one that
// votes.
func (p *Project) Recognize(t *Traffic) ([][]string, error) {
	votes, appends := t.between(t.Votes), t.between(t.Appends)
	all := slices.Concat(votes, appends)
	if len(all) == 0 {
		return nil, ErrNoRaft
	}
	voters := ends(votes)
	// Containers that replicate a log among themselves, but take no part in elections, are the second halves of nodes.
	replicators := ends(slices.DeleteFunc(slices.Clone(appends), func(l Link) bool {
		return len(voters) == 0 || slices.Contains(voters, l.From) || slices.Contains(voters, l.To)
	}))
	clusters := components(slices.DeleteFunc(all, func(l Link) bool {
		return slices.Contains(replicators, l.From) || slices.Contains(replicators, l.To)
	}))
	if len(clusters) > 1 {
		return nil, fmt.Errorf("the services form separate Raft clusters, such as %s and %s; "+
			"leave all but one out with --skip-services", list(clusters[0]), list(clusters[1]))
	}
	electors := clusters[0]
	nodes := singles(electors)
	if len(replicators) == 0 {
		return nodes, nil
	}
	for _, related := range []func(a, b string) bool{t.connected, p.refers, sameNumber} {
		if partners := match(electors, replicators, related); partners != nil {
			for i := range nodes {
				nodes[i] = append(nodes[i], partners[i])
			}
			return nodes, nil
		}
	}
	return nil, fmt.Errorf("%s hold elections and %s replicate a log, but nothing shows which of them form a node; %s",
		list(electors), list(replicators), NameTheNodes)
}

// Lookalikes returns, as nodes, the largest group of containers that have one image and connect to each other. It
// serves for a protocol that is not decoded, and returns nil if there is no such group.
func (p *Project) Lookalikes(t *Traffic) [][]string { return p.Connected(t, p.SameProgram) }

// Connected returns, as nodes, the largest group of containers that are alike and connect to each other, or nil.
func (*Project) Connected(t *Traffic, alike func(a, b string) bool) [][]string {
	var largest []string
	for _, group := range components(slices.DeleteFunc(t.between(t.Connections), func(l Link) bool {
		return !alike(l.From, l.To)
	})) {
		if len(group) > len(largest) {
			largest = group
		}
	}
	return singles(largest)
}

// between returns the links of a set that could join two nodes.
func (t *Traffic) between(set map[Link]bool) []Link {
	// determinism: the order is total
	links := slices.SortedFunc(maps.Keys(set), func(a, b Link) int {
		return cmp.Or(strings.Compare(a.From, b.From), strings.Compare(a.To, b.To))
	})
	return slices.DeleteFunc(links, func(l Link) bool {
		return t.Outsiders[l.From] || t.Outsiders[l.To] || l.From == l.To
	})
}

func (t *Traffic) connected(a, b string) bool {
	return t.Connections[Link{a, b}] || t.Connections[Link{b, a}]
}

// ends returns the containers of the links, ordered by name.
func ends(links []Link) []string {
	var names []string
	for _, l := range links {
		names = append(names, l.From, l.To)
	}
	slices.SortFunc(names, compareNames)
	return slices.Compact(names)
}

// components returns the groups of containers that the links connect, ordered by name.
func components(links []Link) [][]string {
	var groups [][]string
	for rest := ends(links); len(rest) > 0; {
		group := rest[:1:1]
		for size := 0; size < len(group); {
			size = len(group)
			group = ends(slices.DeleteFunc(slices.Clone(links), func(l Link) bool {
				return !slices.Contains(group, l.From) && !slices.Contains(group, l.To)
			}))
		}
		groups = append(groups, group)
		rest = slices.DeleteFunc(rest, func(name string) bool { return slices.Contains(group, name) })
	}
	return groups
}

// match returns the partner of each element of left, if the relation pairs the two lists one to one, and otherwise nil.
func match(left, right []string, related func(a, b string) bool) []string {
	var partners []string
	for _, a := range left {
		found := slices.DeleteFunc(slices.Clone(right), func(b string) bool { return !related(a, b) })
		if len(found) != 1 || slices.Contains(partners, found[0]) {
			return nil
		}
		partners = append(partners, found[0])
	}
	if len(partners) != len(right) {
		return nil
	}
	return partners
}

var digits = regexp.MustCompile(`\d+`)

// sameNumber reports whether two names have the same numbers in them, as election-2 and log2 do.
func sameNumber(a, b string) bool {
	numbers := digits.FindAllString(a, -1)
	return numbers != nil && slices.Equal(numbers, digits.FindAllString(b, -1))
}

// compareNames orders names as a reader would: node2 comes before node10.
func compareNames(a, b string) int {
	padded := func(name string) string {
		return digits.ReplaceAllStringFunc(name, func(n string) string { return fmt.Sprintf("%020s", n) })
	}
	return cmp.Or(strings.Compare(padded(a), padded(b)), strings.Compare(a, b))
}

func list(names []string) string { return "(" + strings.Join(names, ", ") + ")" }
