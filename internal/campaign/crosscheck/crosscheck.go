// Package crosscheck gets a second opinion on a history from porcupine. raftsim's checker usually proves a pass from
// the order of the log, whereas porcupine sees only what the clients saw.
package crosscheck

import (
	"slices"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/raft/kv"
)

// Budget is the usual limit for one history, in steps of the model. Counting steps instead of time gives the same
// verdict on every machine.
const Budget = 300_000

// bytesPerStep converts the data that porcupine copies at each step into further steps, which also bounds its memory.
const bytesPerStep = 256

// Verdict returns porcupine's verdict on operations whose keys start empty. It is inconclusive if the budget runs out.
func Verdict(ops []checker.Operation, budget int) checker.Verdict {
	// An unanswered read constrains nothing, but doubles the search.
	ops = slices.DeleteFunc(slices.Clone(ops), func(o checker.Operation) bool { return o.Unknown && o.Op == kv.Get })
	model := Model("")
	for _, part := range model.Partition(Operations(ops)) {
		bounded := model
		bounded.Partition = nil
		bounded.Step = func(state, input, output any) (bool, any) {
			budget -= 1 + (len(part)/8+len(state.(string)))/bytesPerStep
			if budget < 0 { // refusing every step ends the search
				return false, state
			}
			return model.Step(state, input, output)
		}
		switch ok := porcupine.CheckOperations(bounded, part); {
		case budget < 0:
			return checker.VerdictInconclusive
		case !ok:
			return checker.VerdictNotLinearizable
		}
	}
	return checker.VerdictLinearizable
}
