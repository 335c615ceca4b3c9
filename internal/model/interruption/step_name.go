package interruption

import "strings"

// StepKind is the name of a step without the number of its occurrence. In leader-writes-wal-tmp.2, the Actor is
// "leader", the Verb "writes" and the Object "wal-tmp".
type StepKind struct{ Actor, Verb, Object string }

// KindOf parses the name of a step. Scenario files and saved failures know a step only by its name.
func KindOf(step string) (k StepKind) {
	rest, _, _ := strings.Cut(step, ".")
	k.Actor, rest, _ = strings.Cut(rest, "-")
	k.Verb, k.Object, _ = strings.Cut(rest, "-")
	return k
}

// Locks reports whether a thread acquires a mutex at the step.
func (k StepKind) Locks() bool { return "-"+k.Verb == LockVerb }

// Unguarded reports whether a thread has just released a mutex at the step, or is about to send.
func (k StepKind) Unguarded() bool { return k.Dispatches() || "-"+k.Verb == UnlockVerb }

// Dispatches reports whether a thread is about to send at the step.
func (k StepKind) Dispatches() bool { return "-"+k.Verb == DispatchVerb }
