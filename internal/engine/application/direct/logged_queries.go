package direct

import (
	"slices"

	"raftsim/internal/model/statemachine"
)

// queryMode says how a trial executes a Query step.
type queryMode int

const (
	// unlogged: the replica answers the query, and the reference does nothing.
	unlogged queryMode = iota
	// ownIndex: the replica gets the query as a log entry, and the reference's log has a gap there.
	ownIndex
	// repeatedIndex: both logs have the gap, and the replica gets the query under the index of its latest entry.
	repeatedIndex
)

// withLoggedQueries turns the logged queries before the last command into Query steps. Those after it would leave a
// machine that records its latest index ahead of the reference.
func (t *Tester) withLoggedQueries(log []step) []step {
	steps, followed := slices.Clone(log), false
	for i, s := range slices.Backward(steps) {
		if !statemachine.IsLoggedQuery(t.Spec, s.Command) {
			followed = true
		} else if followed {
			steps[i].Op = statemachine.Query
		}
	}
	return steps
}

// runLoggedQueries is run for Query steps whose machine takes only log entries. A correct machine may record or act on
// the index of any entry, and may refuse an index that it has seen. A difference is therefore due to a query only if it
// shows both with a new index and without one.
func (t *Tester) runLoggedQueries(steps []step, withModel bool) *Failure {
	defer func() { t.queries = unlogged }()
	t.queries = ownIndex
	if t.run(steps, withModel) == nil {
		return nil
	}
	t.queries = repeatedIndex
	if f := t.run(steps, false); f != nil && f.symptom == differs {
		return f
	}
	// Any other failure counts only with the same log on both machines.
	steps = slices.Clone(steps)
	for i := range steps {
		if steps[i].Op == statemachine.Query {
			steps[i].Op = statemachine.Apply
		}
	}
	return t.run(withoutStrayMisses(steps), withModel)
}

// query executes a Query step on the replica.
func (x *trial) query(command string) {
	if x.queries == repeatedIndex {
		x.work++
		statemachine.LibraryOf(x.machine()).Peek(command)
		return
	}
	x.apply(x.machine(), command)
}
