package narrative

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file adds inputs that a node did not serve. They change no state, so no chain of causes leads to them.

// addStepError adds the last message of a stall for which a core returned a new error.
func addStepError(f *finder, v *Violation) {
	for _, l := range slices.Backward(recording.StepErrors(f.Run)) {
		involved := v.behind == raftdef.None || v.behind == l.Node || v.behind == f.Events[l.Event].From
		if v.since <= l.Event && l.Event <= v.at && involved {
			f.add(l.Event, itself)
			return
		}
	}
}

// noteStepError quotes the error that a core returned for the message or the request of an event, if any.
func noteStepError(f *finder, i int) {
	if reason := recording.RequestError(f.Run, &f.Events[i]); reason != "" {
		f.note(i, fmt.Sprintf("its reason is %.200q", reason))
	}
	for _, l := range recording.StepErrors(f.Run) {
		if l.Event == i {
			f.note(i, fmt.Sprintf("%v refuses it with the error %.200q", l.Node, l.Text))
		}
	}
}

// addLastRefusal adds the last request that a node has refused with a reason, if no write has succeeded since then and
// no step shows such a refusal yet.
func addLastRefusal(f *finder, v *Violation) {
	refuses := func(i int) bool { return recording.RequestError(f.Run, &f.Events[i]) != "" }
	lacksProgress := v.unavailable() || v.is(failure.TooLittleProgress, failure.TooFew)
	if !lacksProgress || slices.ContainsFunc(f.cited, refuses) {
		return
	}
	for i := f.until(v.At, v.at); i >= 0 && !f.Events[i].Written; i-- {
		if refuses(i) {
			f.add(i, itself)
			return
		}
	}
}

// refusedChanges quotes the nodes' reasons for the changes of members that they have refused to the end.
func refusedChanges(q query) (lines []string) {
	for _, c := range recording.RefusedChanges(q.Run) {
		lines = append(lines, fmt.Sprintf("%v has refused the last request to %s with the error %.200q",
			c.Node, c.Change, c.Reason))
	}
	return lines
}

// addBusyLeader adds the answer from which on the leader has told every client to retry.
func (p *period) addBusyLeader(f *finder) {
	first, count := -1, 0
	for i := p.last; i >= p.first; i-- {
		if e := &f.Events[i]; e.Kind == recording.Answer && e.From == p.Leader {
			if !recording.IsBusy(e) {
				break
			}
			first, count = i, count+1
		}
	}
	if count >= often {
		f.add(first, itself)
		f.note(first, fmt.Sprintf("clients get no other answer from %v before %s", p.Leader, words.Duration(p.end)))
	}
}

// addInputsBeforeExit adds the last messages that reached a program that has exited on a timer. Go's runtime sleeps
// between a panic and the exit, so the message behind the panic is not the exit's cause, and need not be the last.
func addInputsBeforeExit(f *finder, v *Violation) {
	const longestExit, maxInputs = 10 * time.Millisecond, 3
	exit := &f.Events[v.at]
	if v.Property != script.NoPanic || exit.Kind != recording.Timer || f.lastChange(exit.Node, v.at, stops) != v.at {
		return
	}
	added := 0
	for _, t := range slices.Backward(f.trafficUpTo(v.at)) {
		if exit.At-t.At > longestExit || added == maxInputs {
			return
		}
		if t.Delivered && t.To == exit.Node {
			f.add(t.Event, itself)
			added++
		}
	}
}
