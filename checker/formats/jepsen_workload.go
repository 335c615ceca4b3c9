package formats

import (
	"fmt"
	"slices"

	"raftsim/checker/formats/edn"
	"raftsim/raft/kv"
)

// operationOf returns the operation that an :f stands for, or 0. Locking and unlocking are compare-and-swaps.
func operationOf(f string) kv.Op {
	switch f {
	case "read", "get", "r":
		return kv.Get
	case "write", "put", "w", "set":
		return kv.Put
	case "append":
		return kv.Append
	case "cas", "compare-and-set", "acquire", "lock", "release", "unlock":
		return kv.CAS
	case "delete", "del", "remove":
		return kv.Delete
	}
	return 0
}

func locks(f string) bool   { return f == "acquire" || f == "lock" }
func unlocks(f string) bool { return f == "release" || f == "unlock" }

func isLockOperation(f string) bool { return locks(f) || unlocks(f) }

// swaps reports whether an operation is a compare-and-swap that names its two values.
func swaps(f string) bool { return operationOf(f) == kv.CAS && !locks(f) && !unlocks(f) }

// checkWorkload returns an error for the first operation that has no model here.
func checkWorkload(events *eventStore) error {
	for _, e := range events.all() {
		if e.kind == "info" || operationOf(e.f) != 0 {
			continue
		}
		if e.f == "txn" {
			if e.value.Kind == edn.Nil {
				continue // the other event of the pair may have the value
			}
			op, err := single(&e.value)
			if err != nil {
				return fmt.Errorf("line %d: %w", e.line, err)
			}
			if e.f = op.f; operationOf(e.f) != 0 {
				continue
			}
		}
		what := "operation :" + e.f
		if workload := workloadOf(e.f, events); workload != "" {
			what = fmt.Sprintf("the %s workload (%s)", workload, what)
		}
		return fmt.Errorf("line %d: %s is not supported; raftsim checks registers (read, write, cas, delete), "+
			"lists (append, read) and mutexes (acquire, release)", e.line, what)
	}
	return nil
}

// workloadOf names the Jepsen or Maelstrom workload that an operation belongs to, or returns "".
func workloadOf(f string, events *eventStore) string {
	reads := func(kinds ...edn.Kind) bool {
		return events.contains(func(e event) bool {
			return e.f == "read" && e.kind == "ok" && slices.Contains(kinds, e.value.Kind)
		})
	}
	switch f {
	case "echo", "broadcast":
		return f
	case "transfer":
		return "bank"
	case "generate":
		return "unique-ids"
	case "send", "poll", "assign", "subscribe":
		return "kafka"
	case "enqueue", "dequeue", "drain":
		return "queue"
	case "inc", "incr", "increment":
		return "counter"
	case "add":
		if reads(edn.Number) {
			return "counter"
		}
		if reads(edn.Set, edn.Sequence) && !independent(events) {
			return "set"
		}
		return "set or counter"
	}
	return ""
}

// independent reports whether values are [key value] tuples, as jepsen.independent and Maelstrom write them. A write
// cannot show that, because [1 2] is a valid value too.
func independent(events *eventStore) bool {
	return events.contains(func(e event) bool {
		key, value, ok := pair(&e.value)
		switch op := operationOf(e.f); {
		case !ok || e.key != nil || e.kind != "invoke":
			return false
		case op == kv.Get || op == kv.Delete || locks(e.f) || unlocks(e.f):
			return op == kv.Get || value.Kind == edn.Nil
		case op == kv.CAS:
			_, _, nested := pair(value)
			return nested && key.Kind != edn.Sequence && key.Kind != edn.Nil
		}
		return false
	})
}

// single returns the only operation of a transaction. Longer transactions cannot be checked key by key.
func single(txn *edn.Value) (event, error) {
	if txn.Kind != edn.Sequence || len(txn.Items) == 0 {
		return event{}, fmt.Errorf("the value of txn is %s, want a list of operations", short(txn))
	}
	for i := range txn.Items {
		if op := &txn.Items[i]; op.Kind != edn.Sequence || len(op.Items) != 3 {
			return event{}, fmt.Errorf("invalid operation %s in a transaction, want one such as [:r 5 nil]", short(op))
		}
	}
	if len(txn.Items) != 1 {
		return event{}, &TransactionError{Text: short(txn)}
	}
	op := txn.Items[0].Items
	return event{f: name(&op[0]), key: &op[1], value: op[2]}, nil
}
