package script

import (
	"fmt"
	"strconv"
	"strings"
)

func (w *writer) expectation(want Want) {
	if write := CheckOf(want).write; write != nil {
		write(w, Unwrap(want))
	}
	if on := OnOf(Unwrap(want)); on != nil {
		w.key(4, "on", on.String())
	}
	if after, relative := want.(After); relative {
		w.key(4, "after", word(after.Await))
	}
}

func (w *writer) history(want Want) {
	if _, unchecked := want.(UncheckedHistory); unchecked {
		w.line(2, "- history: unchecked")
	} else {
		w.line(2, "- history: linearizable")
	}
}

func (w *writer) leader(want Want) {
	switch want := want.(type) {
	case LeaderElected:
		w.key(2, "- by", want.By.String())
		w.line(4, "leader: elected")
	case NoLeader:
		w.deadlineOrWindow(want.By, want.From, want.To)
		if want.SteppedDown {
			w.key(4, "leader", steppedDown)
		} else {
			w.line(4, "leader: none")
		}
	case LeaderIs:
		w.deadlineOrWindow(want.By, want.From, want.To)
		w.key(4, "leader", want.Nodes().String())
	case LeaderWithin:
		w.line(2, "- leader: elected")
		w.key(4, "within", fmt.Sprintf("{terms: %d}", want.Terms))
		w.key(4, "of", want.Of)
	}
}

func (w *writer) always(want Always) {
	if len(want.Properties) == 0 {
		w.line(2, "- always: safety")
	} else {
		w.line(2, "- always: ["+strings.Join(want.Properties, ", ")+"]")
	}
}

func (w *writer) liveness(want Liveness) {
	if want.Within == 0 {
		w.line(2, "- liveness: core")
	} else {
		w.key(2, "- liveness", "{within: "+want.Within.String()+"}")
	}
}

func (w *writer) members(want Members) {
	w.key(2, "- by", want.By.String())
	for _, key := range want.keys() {
		w.line(4, key)
	}
}

func (w *writer) lag(want Lag) {
	w.deadlineOrWindow(want.By, want.From, want.To)
	w.key(4, "lag", strconv.Quote(fmt.Sprintf("%v %d", want.Lag.Op, want.Lag.Value)))
}

func (w *writer) counts(want Counts) {
	lead := "  - "
	if want.To != 0 {
		w.key(2, "- during", want.From.String()+".."+want.To.String())
		lead = "    "
	}
	for _, c := range want.Comparisons {
		w.key(0, lead+c.Metric.String(), strconv.Quote(fmt.Sprintf("%v %d", c.Op, c.Value)))
		lead = "    "
	}
}

func (w *writer) audit(want Audit) {
	w.provocation("audit", "all", want.Without)
	if want.SnapshotWrites > 0 {
		w.line(4, "snapshot_writes: "+strconv.Itoa(want.SnapshotWrites))
	}
}

func (w *writer) rule(want Rule) {
	w.provocation("rule", want.Name, want.Without)
	w.snapshotLoad(want.Load)
}

func (w *writer) sometimes(want Sometimes) { w.line(2, "- sometimes: ["+join(want.States)+"]") }
func (w *writer) never(want Never)         { w.line(2, "- never: ["+join(want.States)+"]") }
func (w *writer) violates(want Violates)   { w.key(2, "- violates", want.text()) }
func (w *writer) replicas(Want)            { w.line(2, "- replicas: identical") }
