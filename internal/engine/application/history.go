package application

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"sort"
	"time"
	"unicode/utf8"

	"raftsim/checker"
	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/statemachine"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// checkLog reports whether the model, if any, accepts the reference's results in log order.
func (r *Run) checkLog() bool {
	entries := r.sequence()
	steps := make([]statemachine.Step, len(entries))
	for i, e := range entries {
		steps[i] = statemachine.Step{Op: statemachine.Apply, Command: e.command, Result: e.result}
	}
	f, at := r.tester.CheckResults(steps)
	if f == nil {
		return true
	}
	found := r.tester.Finding(f)
	found.At = r.world.Now()
	if found.Code == failure.WrongResult.Code {
		e := &entries[at]
		found.At, found.Nodes = e.at, []raftdef.NodeID{e.node}
		found.Fields.Node, found.Fields.Index, found.Fields.Events = e.node, e.index, []uint64{e.event}
		found.Fields.OtherText = r.recent(entries[:at+1])
	}
	r.watch.Found(found)
	return false
}

// checkClients checks the results that the clients received. A command without an answer may have any place after its
// call. The log shows its result, or else that it has not taken effect.
func (r *Run) checkClients() {
	if !r.checkAgainstLog() || !r.tester.HasModel() {
		return
	}
	var history []checker.ModelOperation
	for _, c := range r.calls {
		if !c.answered && (c.query || c.position == 0) {
			continue
		}
		if !c.answered {
			c.result = r.log[c.position-1].result
		}
		o := checker.ModelOperation{Client: uint64(c.client), Call: c.began, Return: c.returned, Unknown: !c.answered}
		o.Order = uint64(2 * c.position)
		if c.query {
			o.Order++
		}
		var err error
		o.Input, o.Output, err = r.spec.Decode(c.command, c.result)
		if err != nil {
			r.watch.Fault(fmt.Sprintf("cannot decode the command %q or its result %q: %v", c.command, c.result, err))
			return
		}
		history = append(history, o)
	}
	out := r.tester.Linearizable(history)
	found := finding(failure.NoValidOrder, failure.Fields{Text: statemachine.Abridge(out.String())})
	switch {
	case out.Verdict == checker.VerdictLinearizable:
		return
	case out.Err != nil:
		found = observe.Finding{Kind: observe.Faulty, Detail: out.String()}
	case out.Verdict == checker.VerdictInconclusive:
		found.Kind, found.Code = observe.Unsettled, failure.SearchTooLong.Code
	}
	r.report(found)
}

// checkAgainstLog reports whether the log explains the answers, which takes no search. A query must have the answer of
// a state that includes every call that returned before it began. Unless a model decides, a command must have the
// result of its entry.
func (r *Run) checkAgainstLog() bool {
	var answered []*call
	for i := range r.calls {
		if r.calls[i].answered {
			answered = append(answered, &r.calls[i])
		}
	}
	byReturn := slices.Clone(answered)
	slices.SortStableFunc(byReturn, func(a, b *call) int { return cmp.Compare(a.returned, b.returned) })
	oldest := 0
	for _, c := range answered {
		for byReturn[0].returned < c.began {
			oldest, byReturn = max(oldest, byReturn[0].position), byReturn[1:]
		}
		explained := r.tester.HasModel()
		if c.query {
			c.position, explained = r.place(c, oldest)
		} else if c.position > oldest && statemachine.Equivalent(c.result, r.log[c.position-1].result) {
			explained = true
		}
		if !explained {
			r.report(finding(failure.NoValidOrder, failure.Fields{Text: fmt.Sprintf(
				"client %d: no state of the log between its call at %v and its return gives %s",
				c.client, c.began.Truncate(time.Millisecond), r.spec.Operation(c.command, c.result))}))
			return false
		}
	}
	return true
}

// place finds a state with at least oldest commands that gives a query's answer, and existed by its return.
func (r *Run) place(c *call, oldest int) (position int, found bool) {
	newest := sort.Search(len(r.log), func(i int) bool { return r.log[i].at > c.returned })
	same := func(e entry) bool { return e.command == c.command && e.result == c.result }
	for i := oldest; i <= newest; i++ {
		if slices.ContainsFunc(r.answers[i], same) {
			return i, true
		}
	}
	m := r.spec.New() // the node was stale, but the missed commands may not have affected the answer
	for i := 0; i <= newest && !found; i++ {
		if i > 0 {
			r.apply(&m, r.log[i-1].command)
		}
		position, found = i, i >= oldest && statemachine.Equivalent(r.apply(&m, c.command), c.result)
	}
	m.Close()
	return position, found
}

// History returns a function that writes the calls as JSON Lines. It does not keep the run in memory.
func (r *Run) History() func(io.Writer) error {
	type line struct {
		Client  sim.ClientID   `json:"client"`
		Command any            `json:"command"`
		Query   bool           `json:"query,omitempty"`
		Result  any            `json:"result,omitempty"`
		Index   raftdef.Index  `json:"index,omitempty"`
		Call    time.Duration  `json:"call"`
		Return  *time.Duration `json:"return,omitempty"`
	}
	calls, log := r.calls, r.log
	return func(w io.Writer) error {
		encoder := json.NewEncoder(w)
		for _, c := range calls {
			l := line{Client: c.client, Command: readable(c.command), Query: c.query, Call: c.began}
			if c.position > 0 && !c.query {
				l.Index = log[c.position-1].index
			}
			if c.answered {
				l.Result, l.Return = readable(c.result), &c.returned
			}
			if err := encoder.Encode(l); err != nil {
				return err
			}
		}
		return nil
	}
}

// readable returns a value that encodes JSON as it is, other text as a string, and binary data in base64.
func readable(text string) any {
	switch {
	case !utf8.ValidString(text):
		return map[string][]byte{"base64": []byte(text)}
	case json.Valid([]byte(text)):
		return json.RawMessage(text)
	}
	return text
}
