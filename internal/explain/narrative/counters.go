package narrative

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// This file explains a read that shows a request to have taken effect twice, or a counter that is too low. These
// failures have no conflicting operations, because no search of the history finds them.

const (
	incrementLost     = "increment-lost"
	incrementRepeated = "increment-repeated"
	writeRepeated     = "write-repeated"
)

// miscounts reports whether the violation is one of those failures.
func (v *Violation) miscounts() bool {
	return v.Property == script.Linearizability &&
		slices.Contains([]string{incrementLost, incrementRepeated, writeRepeated}, v.Code)
}

// wrongCount adds the read that has failed, and diagnoses it.
func wrongCount(f *finder, v *Violation) Diagnosis {
	if i := f.Place(v.Event); i >= 0 {
		v.at = i
	}
	f.add(f.asked(v.at), itself)
	f.add(v.at, itself)
	quoteResponse(f, v.at)
	if read, written, answer := missedWrite(f.query, v); read != nil {
		f.add(written, itself)
		addCrashes(f, written, answer)
	}
	return f.diagnose(v, countCauses)
}

// lastAnswer returns the last answer up to an event that belongs to a request for a key and meets a condition, or -1.
func (q query) lastAnswer(key string, at int, meets func(answer *event, request *kv.Request) bool) int {
	found, pending := -1, map[uint16]*kv.Request{}
	for i := range q.Events[:at+1] {
		switch e := &q.Events[i]; {
		case e.Kind == recording.Request:
			pending[e.Client] = e.Request
		case e.Kind != recording.Answer || pending[e.Client] == nil || pending[e.Client].Key != key:
		case meets(e, pending[e.Client]):
			found = i
		}
	}
	return found
}

// missedIncrement is [missedWrite] for a counter. The read misses the last acknowledged increment, or an earlier one.
func missedIncrement(q query, v *Violation) (read *checker.Operation, written, answer int) {
	written = q.lastAnswer(v.Fields.Key, v.at, func(e *event, _ *kv.Request) bool {
		return e.Written && e.At < v.Fields.From
	})
	if written < 0 {
		return nil, 0, 0
	}
	return &checker.Operation{Op: kv.Get, Key: v.Fields.Key, Call: v.Fields.From, Return: v.Fields.To}, written, v.at
}

// entriesOf returns the entries in the log that hold the repeated write, or name the counter.
func entriesOf(q query, v *Violation) []recording.Command {
	token := v.Fields.Key
	if v.Code == writeRepeated {
		token = v.Fields.Text
	}
	return slices.DeleteFunc(q.SurvivingCommands(v.at), func(c recording.Command) bool {
		found := false
		c.Value.EachText(func(text string) { found = found || containsToken(text, token) })
		return !found
	})
}

// containsToken reports whether a text has a token that no digit follows, so that counter1 does not match counter10.
func containsToken(text, token string) bool {
	for token != "" {
		_, rest, found := strings.Cut(text, token)
		if !found {
			break
		}
		if rest == "" || rest[0] < '0' || rest[0] > '9' {
			return true
		}
		text = rest
	}
	return false
}

// surplusEntry finds an entry that no request accounts for. Each request accounts for one. Reads may go through the
// log, so an unanswered read takes the next entry before a write does.
func surplusEntry(f *finder, v *Violation) Diagnosis {
	entries := entriesOf(f.query, v)
	reads, writes, last := map[uint16]bool{}, []int{}, -1
	var previous recording.Command
	for i := range f.Events[:v.at+1] {
		switch e := &f.Events[i]; {
		case e.Kind == recording.Gap: // it may hide requests
			return Diagnosis{}
		case e.Kind == recording.Answer:
			delete(reads, e.Client)
		case e.Kind != recording.Request || e.Request == nil || e.Request.Key != v.Fields.Key:
		case v.Code == writeRepeated && e.Request.Value != v.Fields.Text:
		case e.Request.Op == kv.Get:
			reads[e.Client] = true
		default:
			writes = append(writes, i)
		}
		for ; len(entries) > 0 && entries[0].Event <= i; entries = entries[1:] {
			switch {
			case len(reads) > 0:
				delete(reads, slices.Sorted(maps.Keys(reads))[0])
			case len(writes) > 0:
				last, previous, writes = writes[0], entries[0], writes[1:]
			case last >= 0:
				return retried(f, last, previous, entries[0])
			}
		}
	}
	return Diagnosis{}
}

// retried describes an entry that follows the one for the latest request.
func retried(f *finder, request int, first, second recording.Command) Diagnosis {
	f.claim(some{kinds: appends, from: first.From, reaching: first.Index},
		some{kinds: appends, from: second.From, reaching: second.Index})
	f.add(request, itself)
	f.add(first.Event, itself)
	f.leadership(second.From, second.Event)
	f.add(second.Event, itself)
	if d := redirectedProposal(f.query, request, first, second); d.Text != "" {
		d.Rule = failure.RuleRetryOnce
		return d
	}
	f.note(second.Event, fmt.Sprintf("no request of a client is left for entry %d", second.Index))
	return Diagnosis{
		Text: fmt.Sprintf("the log has more entries for it than there were requests: %v sent entry %d in term %d, "+
			"and %v entry %d in term %d", first.From, first.Index, first.Term, second.From, second.Index, second.Term),
		Rule: failure.RuleRetryOnce, Damage: f.moment(passedOn(f.query, second)),
	}
}

// passedOn returns the event in which another node sent the leader the data that led to an entry, or else the event in
// which the leader sent the entry. If the node had to connect first, that is the start of the connection.
func passedOn(q query, c recording.Command) int {
	found := c.Event
	for i := c.Event; i >= 0 && q.Events[i].Node != raftdef.None; i = q.CausedBy(i) {
		e := &q.Events[i]
		if e.Node != c.From {
			found = i
		}
		if !e.Segment && e.Kind != recording.Sync {
			break
		}
	}
	return found
}

// recoveredCounter diagnoses a wrong count at a node that has rebuilt its state since it last returned the counter.
func recoveredCounter(f *finder, v *Violation) Diagnosis {
	id, entries := f.Events[v.at].Answerer(), len(entriesOf(f.query, v))
	if id == raftdef.None || v.Code == incrementRepeated && uint64(entries) >= v.Fields.Count {
		return Diagnosis{} // the log accounts for the count
	}
	since := f.lastAnswer(v.Fields.Key, v.at-1, func(e *event, request *kv.Request) bool {
		return e.Answerer() == id && request.Op == kv.Get
	})
	if _, written, _ := missedWrite(f.query, v); v.Code == incrementLost && f.leader(v.at) != id {
		since = max(since, written) // a follower may merely be behind
	}
	clause, first := stateOrigin(f, id, since, v.at)
	if v.Code == incrementRepeated && clause != "" && entries > 0 {
		clause = fmt.Sprintf("the log has only %d entries for it, and %s", entries, clause)
	}
	if clause != "" {
		return Diagnosis{Text: clause, Rule: failure.RuleRestore, Damage: f.moment(first)}
	}
	boot := f.lastBoot(id, since, v.at)
	if v.Code == incrementLost || entries == 0 || boot < 0 || f.lastBoot(id, -1, boot-1) < 0 {
		return Diagnosis{}
	}
	f.claim(rebooted{id, since, v.at})
	f.restart(boot)
	return Diagnosis{
		Name: "log-replayed", Rule: failure.RuleRecoverState, Damage: f.moment(boot),
		Text: fmt.Sprintf("the log has only %d entries for it, and %v restarted at %s", entries, id, f.timeOf(boot)),
	}
}
