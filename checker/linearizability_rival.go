package checker

import (
	"cmp"
	"fmt"

	"raftsim/raft/kv"
)

// A cas can be impossible although the key held its expected value during the call: two operations depend on one
// occurrence of that value, and only one of them can have it. The possible values do not explain such a violation, so
// the message names the other operation.

// contention describes a successful cas whose expected value a read could have observed.
type contention struct {
	// rival is the other operation, or nil if no single one accounts for the violation.
	rival *handled
	// replaced reports whether the rival is a cas from the same value. Otherwise its result rules the culprit out.
	replaced bool
}

// maxRivals bounds the probes for each kind of rival.
const maxRivals = 16

// contentionOf finds the rival of the cas ops[at]. The evidence is a probe in which only the rival is changed, and
// which is linearizable.
func (d *diagnosis) contentionOf(at int) *contention {
	culprit := d.ops[at].Operation
	unconditional := func(o Operation) (Operation, bool) {
		put := Operation{
			Client: o.Client, Op: kv.Put, Value: o.Value, Call: o.Call, Return: o.Return, Unknown: o.Unknown,
		}
		return put, o.Op == kv.CAS && o.mayWrite() && o.Expect == culprit.Expect
	}
	if rival := d.findRival(at, unconditional); rival != nil {
		return &contention{rival: rival, replaced: true}
	}
	withoutResult := func(o Operation) (Operation, bool) {
		return o.unanswered(), (o.Op == kv.Get || o.Op == kv.CAS) && o.deadline() <= culprit.Return
	}
	return &contention{rival: d.findRival(at, withoutResult)}
}

// findRival returns an operation that overlaps ops[at], and whose relaxed form makes the history linearizable up to
// there. relax reports whether it applies to an operation.
func (d *diagnosis) findRival(at int, relax func(Operation) (Operation, bool)) *handled {
	culprit, probes := &d.ops[at], 0
	for i, original := range d.ops {
		relaxed, applies := relax(original.Operation)
		if !applies || i == at || original.deadline() < culprit.Call || original.Call > culprit.Return {
			continue
		}
		d.ops[i].Operation = relaxed
		verdict := d.probe(at)
		d.ops[i] = original
		if verdict == VerdictLinearizable {
			return &original
		}
		probes++
		if probes == maxRivals {
			break
		}
	}
	return nil
}

// describeContention returns the clause that says why a cas cannot have replaced its expected value.
func (o Outcome) describeContention() string {
	l, rival, expected := &o.labels, o.contention.rival, o.labels.brief(o.culprit.Operation.Expect)
	if rival == nil {
		return "no order of the other operations lets it replace " + expected
	}
	client, when := l.client(rival.Client), "at "+l.time(rival.Return)
	if rival.Unknown {
		when = "called at " + l.time(rival.Call)
	}
	where := cmp.Or(l.place(rival.handle), when)
	if rival.Op == kv.Get {
		return fmt.Sprintf("then client %s could not have read %s (%s)", client, l.brief(rival.Result.Value), where)
	}
	cas := fmt.Sprintf("client %s's cas from %s to %s", client, l.brief(rival.Expect), l.brief(rival.Value))
	if o.contention.replaced {
		return fmt.Sprintf("%s (%s) replaced the same %s", cas, where, expected)
	}
	return fmt.Sprintf("then %s could not have had its result (%s)", cas, where)
}
