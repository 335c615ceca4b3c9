package recording

import (
	"regexp"
	"slices"
	"strconv"

	"raftsim/raft/raftdef"
	"raftsim/sim"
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

// requestError matches the line in which the built-in Raft logs why it refuses a client's request.
var requestError = regexp.MustCompile(`^Node n\d+ refuses a request of client (\d+): (.+)`)

// refusedRequest identifies an answer by its client, and by the event that has sent it.
type refusedRequest struct {
	event  uint64
	client string
}

// keepRequestError records a logged line if it is the reason for a refusal.
func (r *Recorder) keepRequestError(line string) {
	if !r.open {
		return
	}
	if m := requestError.FindStringSubmatch(line); m != nil {
		r.requestErrors[refusedRequest{r.current, m[1]}] = m[2]
	}
}

// RequestError returns the node's own reason for an answer that refuses a request, or "".
func RequestError(r *Run, answer *Event) string {
	if answer.Kind != Answer {
		return ""
	}
	return r.requestErrors[refusedRequest{answer.Cause, strconv.Itoa(int(answer.Client))}]
}

// RefusedChange is a change of members that a node has refused when it was last requested.
type RefusedChange struct {
	// Change completes "asked to", and Node has refused it with the error Reason.
	Change, Reason string
	Node           raftdef.NodeID
}

// RefusedChanges returns the changes whose last requests were refused, in the order of those requests.
func RefusedChanges(r *Run) []RefusedChange { return r.refusedChanges }

// noteChange forgets the earlier refusal of a change that is requested again.
func (r *Recorder) noteChange(change *sim.Change) {
	text := change.String()
	r.refusedChanges = slices.DeleteFunc(r.refusedChanges, func(c RefusedChange) bool { return c.Change == text })
}

func (r *Recorder) noteRefusedChange(id raftdef.NodeID, change *sim.Change, err error) {
	r.refusedChanges = append(r.refusedChanges, RefusedChange{change.String(), err.Error(), id})
}
