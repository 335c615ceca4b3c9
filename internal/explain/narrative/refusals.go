package narrative

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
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

// noteStepError quotes the error that a core returned for the message of an event, if any.
func noteStepError(f *finder, i int) {
	for _, l := range recording.StepErrors(f.Run) {
		if l.Event == i {
			f.note(i, fmt.Sprintf("%v refuses it with the error %.200q", l.Node, l.Text))
		}
	}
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
