package render

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/phrase"
)

// namedFunctions is the number of functions that the report of a default run names.
const namedFunctions = 3

// printOmissions says what a pass has left out.
func printOmissions(s console.Streams, a *assess.Record) {
	var parts []string
	for _, o := range a.NotTested {
		parts = append(parts, strings.Join(o.What, ", ")+" ("+o.Remedy+")")
	}
	if parts != nil {
		s.Printf("%v: %s\n", obligation.NotShown, strings.Join(parts, "; "))
	}
	if a.Locks != nil {
		s.Printf("thread races: %v\n", a.Locks)
	}
	if a.Functions == nil || len(a.Functions.NeverRan) == 0 {
		return
	}
	var likely, others []string
	for _, name := range a.Functions.NeverRan {
		if SuggestsRaft(name) {
			likely = append(likely, name)
		} else {
			others = append(others, name)
		}
	}
	names := slices.Concat(likely, others)
	s.Printf("never ran: %d of %s, such as %s (--cover FILE has the lines)\n", len(names),
		phrase.Count(a.Functions.Total, "function"), strings.Join(names[:min(len(names), namedFunctions)], ", "))
}

// SuggestsRaft reports whether the name of a function suggests Raft's messages or files.
func SuggestsRaft(name string) bool {
	return raftFunction.MatchString(name) && !accessor.MatchString(name)
}

// A function's name is the only evidence of its purpose if it has never run.
var (
	raftFunction = regexp.MustCompile(`(?i)vote|elect(ion|ed)|campaign|candidate|heartbeat|append|replicat|entries|` +
		`commit|snapshot|install|compact|truncat|conflict|step_?down|timeout_?now|transfer|read_?index|` +
		`persist|save|restore|recover|replay|load|sync|flush|(^|[._])wal`)
	accessor = regexp.MustCompile(`\.(String|Error|Reset|Size|Get[A-Z]\w*)$`)
)
