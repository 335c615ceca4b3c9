// Package noeffect describes the parts of a scenario that had no effect in a run, so that a vacuous pass shows as one.
package noeffect

import (
	"fmt"
	"strconv"
)

// Topics that do not come from a timeline entry.
const (
	Clients     = "clients"
	Entries     = "entries"
	History     = "history"
	Liveness    = "liveness"
	Recovery    = "recovery"
	Replication = "replication"
	// ThreadRaces is missed by a run that could not find the locks at which it was to stall threads.
	ThreadRaces = "thread races"
	// WorkingCluster is missed by a run whose cluster has not worked, although no check has failed.
	WorkingCluster = "a working cluster"
)

// Decision is the detail of [History] that a run misses if its search ends without a verdict.
const Decision = ": a verdict"

// Unanswered is the reason for a burst that got no reply.
const Unanswered = "none of its requests was answered"

// Note is one thing that a run did not exercise.
type Note struct {
	// Line is the line of the timeline entry, if any. Round counts its repetitions from 0.
	Line, Round int
	// Topic is the entry's action, an expectation or a section of the scenario. Detail, if set, narrows it.
	Topic, Detail string
	// Reason may differ between runs that omit the same thing.
	Reason string
}

// Subject names what was omitted. rounds follows the line, as in ", round 2".
func (n Note) Subject(rounds string) string {
	if n.Line == 0 {
		return n.Topic + n.Detail
	}
	return "line " + strconv.Itoa(n.Line) + rounds + ": " + n.Topic + n.Detail
}

func (n Note) String() string {
	round := ""
	if n.Round > 0 {
		round = fmt.Sprintf(", round %d", n.Round+1)
	}
	return n.Subject(round) + ": " + n.Reason
}

// About returns a note on one topic for each reason.
func About(topic string, reasons ...string) []Note {
	var notes []Note
	for _, reason := range reasons {
		notes = append(notes, Note{Topic: topic, Reason: reason})
	}
	return notes
}

// Lines returns the text of each note.
func Lines(notes []Note) []string {
	var lines []string
	for _, n := range notes {
		lines = append(lines, n.String())
	}
	return lines
}
