package narrative

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// operations adds the origin of the contradictory replies and the state of the nodes that sent them. It returns the
// last event involved.
func operations(f *finder, v *Violation) (end int) {
	ops := v.Contradicting
	if _, read, newer := contradiction(v); newer != nil {
		forgotten(f, newer, read)
		if read.Call > ops[len(ops)-1].Call { // it shows only later what was wrong
			ops = append(slices.Clip(ops), *read)
		}
	}
	if len(ops) > mostSteps/4 {
		ops = ops[len(ops)-mostSteps/4:]
	}
	for i := range ops {
		o := &ops[i]
		if o.Unknown {
			continue
		}
		answer := f.When(o.Client, o.Return, recording.Answer)
		end = max(end, answer)
		f.follow(answer, itself)
		quoteResponse(f, answer)
		f.add(f.asked(answer), itself)
		if e := &f.Events[answer]; e.Kind == recording.Answer {
			served := answer
			if c := f.CausedBy(answer); c >= 0 {
				served = c
			}
			f.accused(e.Answerer(), served, nil)
		}
	}
	if end == 0 {
		return len(f.Events) - 1
	}
	return end
}

// forgotten adds an operation that a later read does not reflect, and the crashes between the two.
func forgotten(f *finder, o, read *checker.Operation) {
	known, answer := f.When(o.Client, o.Return, recording.Answer), f.When(read.Client, read.Return, recording.Answer)
	f.add(f.asked(known), itself)
	f.add(known, itself)
	quoteResponse(f, known)
	addCrashes(f, known, answer)
}

// waiting adds the latest reads that a node has not answered yet, and diagnoses one whose entry was overwritten.
func waiting(f *finder, v *Violation) Diagnosis {
	id, settled := v.Nodes[0], map[uint16]bool{}
	for i, few := v.at, 2; i >= 0 && few > 0 && f.Nodes[id-1].At(i).Up; i-- {
		e := &f.Events[i]
		asks := e.Kind == recording.Request && e.Node == id
		if !asks && (e.Kind != recording.Answer || e.From != id) || settled[e.Client] {
			continue
		}
		settled[e.Client] = true
		if asks && e.Request.Op == kv.Get {
			f.add(i, cause)
			few--
			if text := overwrittenRead(f, id, i, v.at); text != "" {
				return Diagnosis{Headline: text, Rule: words.Replaced}
			}
		}
	}
	return Diagnosis{}
}

// sees says whether an operation tells its client what was there, and what that was.
func sees(o *checker.Operation) (string, bool) {
	return o.Result.Value, !o.Unknown && (o.Op == kv.Get || o.Op == kv.CAS)
}

// leaves is the value that an operation leaves whatever was there, where it is known.
func leaves(o *checker.Operation) (string, bool) {
	switch {
	case o.Op == kv.Put:
		return o.Value, true
	case o.Op == kv.Delete:
		return "", true
	case o.Op == kv.CAS && !o.Unknown && o.Result.Swapped:
		return o.Value, true
	}
	return "", false
}

// contradiction says in the words of clients what cannot be true of their operations, "" where there are none. If a read is out of date, it returns that and
// an operation which it should have known of.
func contradiction(v *Violation) (text string, read, newer *checker.Operation) {
	ops := v.Contradicting
	if len(ops) == 0 {
		return "", nil, nil
	}
	all := slices.Concat(v.Before, ops)
	for i := range slices.Backward(ops) {
		r := &all[len(v.Before)+i]
		old, ok := sees(r)
		if c := v.Culprit; !ok || c != nil && (c.Client != r.Client || c.Call != r.Call) {
			continue
		}
		if text, newer := stale(r, old, all); newer != nil {
			return text, r, newer
		}
	}
	if text, read, lost := dropped(slices.Concat(all, v.After)); lost != nil {
		return text, read, lost
	}
	if text := relapse(ops); text != "" {
		return text, nil, nil
	}
	if v.Culprit != nil {
		return words.Rounded(v.Detail), nil, nil
	}
	var clients []string
	for i := range ops {
		if name := fmt.Sprintf("client %d", ops[i].Client); !slices.Contains(clients, name) {
			clients = append(clients, name)
		}
	}
	if len(clients) == 1 {
		return fmt.Sprintf("the replies to %s for %s are not linearizable", clients[0], ops[0].Key), nil, nil
	}
	if len(clients) > 4 {
		clients = append(clients[:3], "others")
	}
	return fmt.Sprintf("the replies to %s for %s are not linearizable",
		strings.Join(clients, ", "), ops[0].Key), nil, nil
}

// dropped says that a client saw a value without something that had been appended to it before, and which operations these are, nil where that is not so.
func dropped(ops []checker.Operation) (text string, read, lost *checker.Operation) {
	for i := range ops {
		r := &ops[i]
		v, ok := sees(r)
		if !ok {
			continue
		}
		for k := range slices.Backward(ops) {
			o := &ops[k]
			if o.Op != kv.Append || o.Unknown || o.Result.Refused || o.Return >= r.Call || strings.Contains(v, o.Value) || replaced(o, r, ops) {
				continue
			}
			return fmt.Sprintf("%s after client %d's append of %s was acknowledged",
				found(r, v), o.Client, words.Value(o.Value)), r, o
		}
	}
	return "", nil, nil
}

// replaced says whether something may have taken the place of what an operation left before another saw it.
func replaced(o, before *checker.Operation, ops []checker.Operation) bool {
	return slices.ContainsFunc(ops, func(w checker.Operation) bool {
		writes := w.Op == kv.Put || w.Op == kv.Delete || w.Op == kv.CAS && (w.Unknown || w.Result.Swapped)
		return writes && w.Call < before.Return && (w.Unknown || w.Return > o.Call)
	})
}

// found says what a client saw.
func found(r *checker.Operation, value string) string {
	if value == "" {
		return fmt.Sprintf("client %d found no value for %s", r.Client, r.Key)
	}
	return fmt.Sprintf("client %d read %s from %s", r.Client, words.Value(value), r.Key)
}

// relapse says that clients saw a value, then another, and then the first again, "" where they did not.
func relapse(ops []checker.Operation) string {
	// before is the latest read that had ended when another began, and that saw the value or, if it is not to, something else.
	before := func(r *checker.Operation, value string, same bool) *checker.Operation {
		for i := range slices.Backward(ops) {
			if v, ok := sees(&ops[i]); ok && ops[i].Return < r.Call && (v == value) == same {
				return &ops[i]
			}
		}
		return nil
	}
	for i := range slices.Backward(ops) {
		last := &ops[i]
		v, ok := sees(last)
		if !ok {
			continue
		}
		if other := before(last, v, false); other != nil && before(other, v, true) != nil {
			return fmt.Sprintf("client %d read %s from %s again after client %d had read %s", last.Client, words.Value(v), last.Key, other.Client, words.Value(other.Result.Value))
		}
	}
	return ""
}

// writer is the operation but one that left a value, nil where none of them did: then it was there before them.
func writer(value string, but *checker.Operation, ops []checker.Operation) *checker.Operation {
	for i := range slices.Backward(ops) {
		v, ok := leaves(&ops[i])
		appended := ops[i].Op == kv.Append && strings.HasSuffix(value, ops[i].Value)
		if (ok && v == value || appended) && &ops[i] != but {
			return &ops[i]
		}
	}
	return nil
}

// after says whether one write surely came after another; nil is for what was there before.
func after(one, other *checker.Operation) bool {
	return one != nil && (other == nil || !other.Unknown && other.Return < one.Call)
}

// stale says that a client saw something that had been replaced before it asked, and by which operation that is known, nil where that is not what is wrong.
func stale(r *checker.Operation, old string, ops []checker.Operation) (text string, newer *checker.Operation) {
	wrote := writer(old, r, ops)
	reads := found(r, old)
	for i := range slices.Backward(ops) {
		o := &ops[i]
		if o == r || o == wrote || o.Unknown || o.Return >= r.Call {
			continue
		}
		if v, ok := leaves(o); ok && v != old && after(o, wrote) {
			if v == "" {
				return fmt.Sprintf("%s after client %d's delete was acknowledged", reads, o.Client), o
			}
			return fmt.Sprintf("%s after client %d's write of %s was acknowledged", reads, o.Client, words.Value(v)), o
		}
		if v, ok := sees(o); ok && v != old && newer == nil && after(writer(v, o, ops), wrote) {
			text, newer = fmt.Sprintf("%s after client %d had read %s, which is newer", reads, o.Client, words.Value(v)), o
		}
	}
	return text, newer
}

// missedWrite returns an out-of-date read, the event since which a newer value was known, and the read's answer.
// read is nil if the violation has no such read.
func missedWrite(q query, v *Violation) (read *checker.Operation, written, answer int) {
	if v.Code == incrementLost {
		return missedIncrement(q, v)
	}
	_, read, newer := contradiction(v)
	if newer == nil {
		return nil, 0, 0
	}
	answer = q.When(read.Client, read.Return, recording.Answer)
	return read, min(q.When(newer.Client, newer.Return, recording.Answer), answer), answer
}

// overwrittenRequest diagnoses an out-of-date read where the entry of the read or of the write was overwritten.
func overwrittenRequest(f *finder, v *Violation) Diagnosis {
	read, written, answer := missedWrite(f.query, v)
	text := cmp.Or(answeredAfterOverwrite(f, answer, "read"),
		answeredAfterOverwrite(f, written, "earlier request"))
	if read == nil || text == "" {
		return Diagnosis{}
	}
	return Diagnosis{Text: text, Rule: words.Replaced}
}

// staleRead reports whether a read is out of date at a node that may only have been behind, and no restart, snapshot or
// overwritten entry accounts for it.
func staleRead(f *finder, v *Violation, d *Diagnosis) bool {
	read, written, answer := missedWrite(f.query, v)
	restarts := func(e recording.Event) bool { return e.Kind == recording.Boot }
	return read != nil && read.Op == kv.Get && d.Rule != words.Replaced && d.Rule != failure.RuleRestore &&
		d.Rule != failure.RuleCommitBeforeRead && !caughtUp(f.query, v, written, answer) &&
		!slices.ContainsFunc(f.Events[written:answer], restarts)
}

// readerRole gives the role of the node that answered an out-of-date read.
func readerRole(f *finder, v *Violation) (d Diagnosis) {
	read, _, answer := missedWrite(f.query, v)
	e := &f.Events[answer]
	if read == nil || e.Kind != recording.Answer || e.From == raftdef.None {
		return d
	}
	id, at := e.Answerer(), max(f.CausedBy(answer), 0)
	s := f.Nodes[id-1].At(at)
	text := fmt.Sprintf("%v answered as a %v in term %d", id, s.Role, s.Term)
	f.claim(hasRole{s, at})
	switch leader := f.leader(at); {
	case s.Shows == subject.ShowsNothing && !s.Decoded:
		text = fmt.Sprintf("%v answered, and its role is unknown", id)
	case f.TermsUnknown:
		text = fmt.Sprintf("%v answered, and is taken for a %v by the logs", id, s.Role)
	case leader != raftdef.None && leader != id:
		f.claim(hasRole{f.Nodes[leader-1].At(at), at})
		text += fmt.Sprintf(" while %v led term %d", leader, f.Nodes[leader-1].At(at).Term)
		if s.Role == raftdef.Leader && read.Op == kv.Get && v.kind.Rule == "" {
			d.Rule = failure.RuleConfirmRead
		}
	}
	f.add(answer, itself)
	if s.Shows == subject.ShowsAll {
		f.note(answer, text)
	} else { // the steps say little about such a node
		d.Text = text
	}
	return d
}
