package commands

import (
	"fmt"
	"strings"
	"time"

	"raftsim/scenarios"
)

// sayOutcome says in one line what a sweep came to.
func sayOutcome(s Streams, sum *scenarios.Summary, took string, virtual time.Duration) {
	if sum.Runs == 0 {
		s.Sayf("%s\n", took)
		return
	}
	s.Sayf("%s, %s of cluster time: %s\n", took, roughly(virtual), verdicts(s, sum.Verdicts, sum.Runs))
}

// verdicts says how many of so many runs ended how.
func verdicts(s Streams, n map[scenarios.Verdict]uint64, runs uint64) string {
	if n[scenarios.Pass] == runs {
		return s.paintErr(green, "all passed")
	}
	var parts []string
	part := func(verdict scenarios.Verdict, color, what string) {
		if n[verdict] > 0 {
			parts = append(parts, s.paintErr(color, grouped(n[verdict])+" "+what))
		}
	}
	part(scenarios.Pass, green, "passed")
	part(scenarios.Violation, red, "failed")
	part(scenarios.Inconclusive, yellow, "undecided")
	part(scenarios.Error, red, "could not be played")
	return strings.Join(parts, ", ")
}

// wentWrong are the kinds of faults in the words of a summary, the worst first. Others are changes rather than faults.
var wentWrong = []struct{ kind, one, several string }{
	{"crash", "crash", "crashes"},
	{"wipe", "wiped disk", "wiped disks"},
	{"disk", "disk fault", "disk faults"},
	{"partition", "network split", "network splits"},
	{"cut", "cut link", "cut links"},
	{"pause", "frozen node", "frozen nodes"},
	{"clock", "wrong clock", "wrong clocks"},
	{"message lost", "lost message", "lost messages"},
	{"message repeated", "repeated message", "repeated messages"},
	{"message overtaken", "message out of order", "messages out of order"},
}

// whatWentWrong says in one line what the runs of a sweep had to cope with.
func whatWentWrong(faults []scenarios.Fault) string {
	if text := faultWords(faults, 4); text != "" {
		return "the clusters went through " + text
	}
	return "nothing was made to fail in them"
}

// faultWords lists so many kinds of faults at most in plain words: "12 crashes, 3 network splits and 815 lost messages".
func faultWords(faults []scenarios.Fault, most int) string {
	fired := map[string]uint64{}
	for _, f := range faults {
		fired[f.Kind] += f.Fired
	}
	var words []string
	for _, w := range wentWrong {
		switch n := fired[w.kind]; n {
		case 0:
		case 1:
			words = append(words, "1 "+w.one)
		default:
			words = append(words, fmt.Sprintf("%s %s", grouped(n), w.several))
		}
	}
	words = words[:min(len(words), most)]
	if last := len(words) - 1; last > 0 {
		return strings.Join(words[:last], ", ") + " and " + words[last]
	}
	return strings.Join(words, "")
}
