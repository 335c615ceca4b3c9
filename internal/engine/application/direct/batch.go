package direct

import (
	"fmt"

	"raftsim/internal/model/statemachine"
)

// startBatch opens a batch for the Apply steps that follow.
func (x *trial) startBatch() {
	if statemachine.LibraryOf(x.machine()).Batch == nil {
		panic(&Failure{symptom: unusable, Text: "the step batch needs an FSM of hashicorp/raft with ApplyBatch"})
	}
	if x.appliesNext() {
		x.batchFrom = x.done
	}
}

func (x *trial) appliesNext() bool {
	return x.done < len(x.steps) && x.steps[x.done].Op == statemachine.Apply
}

// applyOnReplica executes an Apply step. A batch runs at its last step, so that a failure lists all of its commands.
func (x *trial) applyOnReplica(s step) {
	if x.batchFrom == 0 {
		x.requireResult(s, x.apply(x.machine(), s.Command))
		return
	}
	if x.appliesNext() {
		return
	}
	batch := x.steps[x.batchFrom:x.done]
	x.batchFrom = 0
	x.work += len(batch)
	commands := make([]string, len(batch))
	for i := range batch {
		commands[i] = batch[i].Command
	}
	for i, result := range statemachine.LibraryOf(x.machine()).Batch(commands) {
		x.requireResult(batch[i], result)
	}
}

// requireResult ends the trial unless a step's command has had the reference's result.
func (t *Tester) requireResult(s step, result string) {
	if !statemachine.Equivalent(result, s.Result) {
		panic(&Failure{Text: fmt.Sprintf("a replica applied %s instead of %s",
			t.Spec.Operation(s.Command, result), t.Spec.Operation(s.Command, s.Result))})
	}
}
