package recording

import (
	"regexp"

	"raftsim/raft/raftdef"
)

// stepError matches the line in which the built-in Raft, or the host of a Go core, logs the core's error for a message.
// Both log only the first of a sender's consecutive equal errors.
var stepError = regexp.MustCompile(`^(?:Node n\d+ refuses \S+ of Node|n\d+ rejects \S+ from) (n\d+): (.+)`)

// keepStepError records a logged line if it is the error for the message of the current event.
func (r *Recorder) keepStepError(id raftdef.NodeID, line string) {
	if !r.open || r.Events[r.main].Node != id || !r.Events[r.main].Kind.Sent() {
		return
	}
	if m := stepError.FindStringSubmatch(line); m != nil && m[1] == r.Events[r.main].From.String() {
		r.stepErrors = append(r.stepErrors, Line{r.main, id, m[2]})
	}
}

// StepErrors returns the errors with which in-process cores have refused messages, in order.
func StepErrors(r *Run) []Line { return r.stepErrors }

// IsBusy reports whether an event is an answer that tells a client to retry later.
func IsBusy(e *Event) bool { return e.busy }
