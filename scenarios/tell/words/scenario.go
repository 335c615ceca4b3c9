package words

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	"raftsim/raft"
	"raftsim/sim"
)

// noted are the lines that a scenario logs of its timeline, and what they mean; one is that where it is a single node, if it differs.
var noted = []struct {
	line pattern
	says string
	one  string
}{
	{saw(`crash \[(.*)\]`), "$1 crash", "$1 crashes"},
	{saw(`\[(.*)\] restart`), "$1 restart", "$1 restarts"},
	{saw(`restart \[(.*)\]`), "$1 restart", "$1 restarts"},
	{saw(`pause \[(.*)\]`), "$1 pause", "$1 pauses"},
	{saw(`\[(.*)\] resume`), "$1 resume", "$1 resumes"},
	{saw(`wipe \[(.*)\]`), "the disks of $1 are wiped", "$1's disk is wiped"},
	{saw(`join \[(.*)\] instead of \[(.*)\]`), "the cluster is asked to replace $2 with $1", ""},
	{saw(`join \[(.*)\]`), "the cluster is asked to add $1", ""},
	{saw(`remove \[(.*)\]`), "the cluster is asked to remove $1", ""},
	{saw(`snapshot of \[(.*)\]`), "a snapshot is requested on $1", ""},
	{saw(`timeout of \[(.*)\]`), "the scenario forces an election timeout on $1", ""},
	{saw(`the change of (\S+) ends`), "the $1 fault ends", ""},
	{saw(`heal`), "the network heals", ""},
	{saw(`liveness: only \[(.*)\] are healed`), "the liveness check heals $1 and isolates any other nodes", ""},
}

// line is where in its file the scenario says it.
var line = regexp.MustCompile(`^line \d+: `)

// Scenario rephrases a scenario log line as a sentence.
func Scenario(note string) string {
	text := line.ReplaceAllString(note, "")
	for _, n := range noted {
		saw := n.line()
		if at := saw.FindStringSubmatchIndex(text); at != nil {
			says := n.says
			if n.one != "" && single.MatchString(text) {
				says = n.one
			}
			return listed(string(saw.ExpandString(nil, says, text, at)))
		}
	}
	return text
}

// single is a line about one node.
var single = regexp.MustCompile(`\[n\d+\]`)

// names are nodes in a row, as a list prints them.
var names = regexp.MustCompile(`\bn\d+( n\d+)+\b`)

// Link describes a link's settings.
func Link(l sim.Link) string {
	text := "messages take " + l.Latency.Min.String()
	if l.Latency.Max > l.Latency.Min {
		text += " to " + l.Latency.Max.String()
	}
	if l.Loss > 0 {
		text += ", " + share(int64(l.Loss), 10_000) + " are lost"
	}
	return text
}

// Cuts describes blocked links, given each node's unreachable peers. Nodes with the same peers are grouped.
func Cuts(links map[raft.NodeID][]raft.NodeID) []string {
	var all []string
	told := map[string]bool{}
	for _, from := range slices.Sorted(maps.Keys(links)) {
		to := List(links[from])
		if told[to] {
			continue
		}
		told[to] = true
		var like []raft.NodeID
		for _, other := range slices.Sorted(maps.Keys(links)) {
			if List(links[other]) == to {
				like = append(like, other)
			}
		}
		all = append(all, fmt.Sprintf("the links from %s to %s are cut", endpoints(like...), endpoints(links[from]...)))
	}
	return all
}
