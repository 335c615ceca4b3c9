package figure

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// History is a few operations on one key. Its columns are their calls and returns in order, counted from 1.
type History struct {
	Columns int
	Bars    []Bar
}

// Bar is an operation that covers the columns from From up to, but not including, To.
type Bar struct {
	Operation checker.Operation
	From, To  int
	// Text has the request and its result, and Answer the node and time of the response.
	Text, Answer string
	// Wrong marks the impossible result, and Missed the operation that it should have reflected.
	Wrong, Missed bool
}

func (s scene) history(v *narrative.Violation) *Figure {
	source, missed, wrong := v.OutdatedRead()
	ops := slices.Clone(v.Contradicting[max(0, len(v.Contradicting)-maxRows):])
	caption := "No order explains these operations on " + ops[0].Key
	if len(ops) < len(v.Contradicting) {
		caption = fmt.Sprintf("The last of %d operations on %s that no order explains", len(v.Contradicting), ops[0].Key)
	}
	if missed != nil {
		ops = []checker.Operation{*missed, *wrong}
		caption = fmt.Sprintf("Client %d starts %s after a newer value of %s was confirmed",
			wrong.Client, words.Duration(wrong.Call-missed.Return), wrong.Key)
	}
	if source != nil {
		ops = append(ops, *source)
	}
	wrong = cmp.Or(wrong, v.Culprit)
	slices.SortStableFunc(ops, func(a, b checker.Operation) int { return cmp.Compare(a.Call, b.Call) })
	var times []time.Duration
	for _, o := range ops {
		times = append(times, o.Call)
		if !o.Unknown {
			times = append(times, o.Return)
		}
	}
	slices.Sort(times)
	times = slices.Compact(times)
	h := &History{Columns: len(times)}
	for _, o := range ops {
		bar := Bar{
			Operation: o, From: slices.Index(times, o.Call) + 1, To: len(times) + 1, Text: outcome(&o), Answer: "no response",
			Wrong: wrong != nil && o == *wrong, Missed: missed != nil && o == *missed,
		}
		if !o.Unknown {
			bar.To, bar.Answer = slices.Index(times, o.Return)+2, s.answer(&o)
		}
		h.Bars = append(h.Bars, bar)
	}
	return &Figure{Caption: caption, History: h}
}

func outcome(o *checker.Operation) string {
	switch {
	case o.Op == kv.Get:
		return "read → " + words.Value(o.Result.Value)
	case o.Op == kv.Put:
		return "write " + words.Value(o.Value)
	case o.Op == kv.Append:
		return "append " + words.Value(o.Value)
	case o.Op != kv.CAS:
		return o.Op.String()
	case o.Unknown || o.Result.Swapped:
		return "cas " + words.Value(o.Expect) + " to " + words.Value(o.Value)
	case o.Untold:
		return "cas " + words.Value(o.Expect) + " fails"
	}
	return "cas finds " + words.Value(o.Result.Value)
}

func (s scene) answer(o *checker.Operation) string {
	e := &s.run.Events[s.run.When(o.Client, o.Return, recording.Answer)]
	if e.Kind != recording.Answer || uint64(e.Client) != o.Client || e.At != o.Return || e.Answerer() == raftdef.None {
		return "answered at " + clock(o.Return)
	}
	return fmt.Sprintf("%v answers at %s", e.Answerer(), clock(o.Return))
}

// clock truncates a time to milliseconds.
func clock(t time.Duration) string {
	return fmt.Sprintf("%d.%03d s", t.Milliseconds()/1000, t.Milliseconds()%1000)
}
