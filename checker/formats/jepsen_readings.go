package formats

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/checker/formats/edn"
	"raftsim/raft/kv"
)

// reading selects among the meanings that Jepsen's events can have.
type reading struct {
	// tuples is set if values are [key value].
	tuples bool
	// lockNames is set if the argument of a lock operation names the lock. Knossos ignores it.
	lockNames bool
	// falseSucceeds is set if an :ok lock operation took effect although it returned false, as in Knossos.
	falseSucceeds bool
	// invokedValues is set if a write has the value of its invocation. Knossos takes the completion's.
	invokedValues bool
}

// ambiguities records what a reading met that another reading would take differently.
type ambiguities struct {
	// refused counts the lock operations that returned false.
	refused int
	// changedLine is the first completion of a write with another value than its invocation, or 0.
	changedLine int
	// lockArgument is the first argument of a lock operation without a key. severalLocks is set if another differs, and
	// notOwners if any differs from its process.
	lockArgument            string
	severalLocks, notOwners bool
}

// addAlternatives builds the other readings that the events allow. A reading in which they are invalid is left out.
func (j *jepsenHistory) addAlternatives(h *History, chosen LockValue) {
	add := func(choice string, change func(*reading)) *History {
		events := eventLog{events: j.events, versioned: j.versioned}
		other := jepsenHistory{eventLog: events, dialect: j.dialect, reading: j.reading}
		change(&other.reading)
		if other.interpret() != nil {
			return nil
		}
		built := other.history()
		h.alternatives = append(h.alternatives, alternative{choice, built})
		return built
	}
	if j.mayNameLocks() && chosen == "" {
		h.namedLocks = add("the :value of a lock operation does not name the lock",
			func(r *reading) { r.lockNames = true })
	}
	if j.refused > 0 {
		add("a lock operation that returned false had no effect", func(r *reading) { r.falseSucceeds = true })
	}
	if j.changedLine > 0 {
		add(fmt.Sprintf("a write has the value of its completion, not of its invocation (line %d)", j.changedLine),
			func(r *reading) { r.invokedValues = true })
	}
	if j.mayBeTuples() {
		add("a pair is one value, not [key value]", func(r *reading) { r.tuples = true })
	}
}

func (j *jepsenHistory) hasAlternatives() bool {
	return j.mayNameLocks() || j.refused > 0 || j.changedLine > 0 || j.mayBeTuples()
}

// mayNameLocks reports whether the arguments of lock operations could be the names of several locks.
func (j *jepsenHistory) mayNameLocks() bool { return j.severalLocks && j.notOwners }

// mayBeTuples reports whether every value of a register without keys is a pair. A cas with a key would have
// been recognized as one.
func (j *jepsenHistory) mayBeTuples() bool {
	return !j.tuples && j.data == registers && !slices.ContainsFunc(j.ops, func(o operation) bool {
		_, _, isPair := pair(&o.value)
		return o.key != nil || swaps(o.f) || !isPair && o.value.Kind != edn.Nil
	})
}

func (j *jepsenHistory) sameValue(a, b *edn.Value) bool {
	return a.Equal(b) || canonical(a, j.floats) == canonical(b, j.floats)
}

// takeLockArgument handles the value with which a lock operation was invoked. lastLock holds the name that each process
// has used last, which a release without an argument refers to.
func (j *jepsenHistory) takeLockArgument(o *operation, lastLock map[string]*edn.Value) {
	switch {
	case o.value.Kind == edn.Nil:
		if unlocks(o.f) {
			o.key = cmp.Or(o.key, lastLock[o.process])
		}
	case o.key != nil:
		j.ignored.add("the argument of "+o.f, o.line)
	case j.lockNames:
		o.key = new(o.value)
		lastLock[o.process] = o.key
	default:
		argument := canonical(&o.value, j.floats)
		j.lockArgument = cmp.Or(j.lockArgument, argument)
		j.severalLocks = j.severalLocks || argument != j.lockArgument
		j.notOwners = j.notOwners || name(&o.value) != o.process
	}
}

// takeResult merges the value of an :ok event into its invocation. It reports whether the operation took effect.
func (j *jepsenHistory) takeResult(o *operation, ok *event) bool {
	op := operationOf(ok.f)
	if op == kv.Get || operationOf(o.f) == kv.Get {
		// Knossos copies the result of a read into its invocation.
		if o.value.Kind != edn.Nil && !j.sameValue(&o.value, &ok.value) {
			j.ignored.add("the argument of "+o.f, o.line)
		}
		o.f, o.value = ok.f, ok.value
		return true
	}
	if ok.value.Kind == edn.Nil || o.f == ok.f && j.sameValue(&o.value, &ok.value) {
		return true
	}
	switch {
	case isLockOperation(ok.f) && ok.value.Kind == edn.Bool && ok.value.Text == "false":
		j.refused++
		return j.falseSucceeds
	case isLockOperation(ok.f) && ok.value.Kind == edn.Bool:
	case isLockOperation(ok.f), op == kv.Delete:
		j.ignored.add("the value that "+ok.f+" returns", ok.line)
	case o.value.Kind != edn.Nil:
		j.changedLine = cmp.Or(j.changedLine, ok.line)
		if j.invokedValues {
			return true
		}
	}
	o.f, o.value = ok.f, ok.value
	return true
}

// reportMissingKey names the first operation without a key, if others have one.
func (j *jepsenHistory) reportMissingKey(h *History) {
	without := slices.IndexFunc(j.ops, func(o operation) bool { return o.key == nil && o.kind == "ok" })
	if without >= 0 && slices.ContainsFunc(j.ops, func(o operation) bool { return o.key != nil }) {
		h.assume(always, "the operations without a key (line %d) share a key of their own", j.ops[without].line)
	}
}
