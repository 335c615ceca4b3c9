package direct

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/model/statemachine"
)

// HasModel reports whether the user has supplied a model.
func (t *Tester) HasModel() bool { return t.Spec.Model.Init != nil }

// Linearizable checks a history against the model, whose calls it reports.
func (t *Tester) Linearizable(history []checker.ModelOperation) checker.ModelOutcome {
	model, search := t.Spec.Model, statemachine.Call{Method: "the model", Lengthy: true}
	if model.StepContext == nil { // the checker recognizes a nondeterministic model by that function
		model.Step = func(state, input, output any) (bool, any) {
			t.report(statemachine.Call{Method: "the model's Step", Input: input})
			ok, next := t.Spec.Model.Step(state, input, output)
			t.report(search)
			return ok, next
		}
	}
	model.DescribeOperation = func(input, output any) string {
		return statemachine.Abridge(t.Spec.Model.DescribeOperation(input, output))
	}
	model.DescribeState = func(state any) string {
		if describe := t.Spec.Model.DescribeState; describe != nil {
			return statemachine.Abridge(describe(state))
		}
		return statemachine.Abridge(fmt.Sprintf("%+v", state))
	}
	t.report(search)
	out := checker.LinearizableModel(model, history, t.Budget)
	t.report(statemachine.Call{})
	return out
}

// CheckResults checks the results of some Apply steps against the model. It returns a shrunk failure and the index of
// the step that failed, or nil. The failure has no steps if new machines do not repeat it.
func (t *Tester) CheckResults(log []step) (f *Failure, at int) {
	f = t.checkModel(log)
	if f == nil || len(f.Steps) == 0 {
		return f, 0
	}
	at = len(f.Steps) - 1
	if again := t.run(f.Steps, true); again != nil && again.resembles(f) {
		return t.diagnose(again), at
	}
	f.Steps = nil
	return f, at
}

// checkModel checks the reference's results. One client that sent these commands one after another would have seen
// the same, so no other order can excuse them.
func (t *Tester) checkModel(steps []step) *Failure {
	if !t.HasModel() {
		return nil
	}
	var history []checker.ModelOperation
	for i, s := range steps {
		if s.Op != statemachine.Apply && s.Op != statemachine.Miss {
			continue
		}
		input, output, err := t.Spec.Decode(s.Command, s.Result)
		if err != nil {
			text := fmt.Sprintf("cannot decode the command %q or its result %q: %v", s.Command, s.Result, err)
			return &Failure{symptom: unusable, Text: text}
		}
		at := time.Duration(i)
		history = append(history, checker.ModelOperation{Input: input, Output: output, Call: at, Return: at})
	}
	out := t.Linearizable(history)
	f := &Failure{symptom: undecided, ofModel: true, Text: statemachine.Abridge(out.String())}
	last := out.Rejected
	switch {
	case out.Verdict == checker.VerdictLinearizable:
		return nil
	case out.Verdict == checker.VerdictNotLinearizable:
		f.symptom, f.Text = rejected, strings.TrimPrefix(out.String(), "client 0: ") // steps have no clients
	case out.Err != nil:
		f.symptom, f.Reason = unusable, f.Text
		if crash, ok := out.Err.(interface{ Stack() string }); ok {
			f.Stack = crash.Stack()
		}
		last = sort.Search(len(history), func(n int) bool { return t.Linearizable(history[:n]).Err != nil }) - 1
		if last >= 0 {
			f.Text += ", at " + statemachine.Abridge(statemachine.Describe(history[last].Input, history[last].Output))
		}
	}
	if last >= 0 {
		f.Steps = slices.Clone(steps[:history[last].Call+1])
	}
	return f
}
