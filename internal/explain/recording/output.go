package recording

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Line is a line that a node logged.
type Line struct {
	// Event is the index of the event during which the node logged it.
	Event int
	// Node is [raftdef.None] for a host that is no node. Text then starts with its name.
	Node raftdef.NodeID
	Text string
}

// Limits on the recorded output. The oldest lines are dropped first.
const (
	maxLines     = 20_000
	maxLineBytes = 1000
)

// output records a line that a node logged during the current event.
func (r *Recorder) output(id raftdef.NodeID, text string) {
	text = strings.TrimPrefix(text, id.String()+" ")
	if id <= sim.MaxNodes && reportsRestore(text) {
		r.Restores = append(r.Restores, Line{r.main, id, text})
	}
	if !r.open {
		r.OmittedLines++
		return
	}
	if len(r.Output) == maxLines {
		r.Output = slices.Delete(r.Output, 0, maxLines/4)
		r.OmittedLines += maxLines / 4
	}
	if id > sim.MaxNodes {
		id = raftdef.None
	}
	if len(text) > maxLineBytes {
		text = strings.ToValidUTF8(text[:maxLineBytes], "") + "…"
	}
	r.Output = append(r.Output, Line{r.main, id, text})
}

var (
	restoreDone   = regexp.MustCompile(`(?i)\b(restored|loaded|recovered)\b.{0,40}snapshot|snapshot (restored|loaded)`)
	restoreFailed = regexp.MustCompile(`(?i)\b(no|not|without|failed|cannot|error)\b|snapshot(.index)?\W+(0|false|nil)\b`)
)

// reportsRestore reports whether a log line says that the node has restored a snapshot.
func reportsRestore(text string) bool {
	return strings.Contains(text, "napshot") && restoreDone.MatchString(text) && !restoreFailed.MatchString(text)
}
