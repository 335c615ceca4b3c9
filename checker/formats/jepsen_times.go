package formats

import (
	"fmt"
	"strconv"

	"raftsim/checker/formats/edn"
)

// timeOrder finds events whose :time contradicts their position, as in logs that were joined client by client. Only
// the order between an invocation and a successful completion affects a verdict.
type timeOrder struct {
	// invoked and completed are the latest events of each kind so far, by time.
	invoked, completed stamp
	contradictions     int
	example            string
}

type stamp struct {
	time float64
	line int
}

func (o *timeOrder) add(e *event, form *edn.Value) {
	own, other := &o.invoked, &o.completed
	if e.kind == "ok" {
		own, other = other, own
	} else if e.kind != "invoke" {
		return
	}
	time, ok := timeOf(form)
	if !ok || e.process == "nemesis" {
		return
	}
	if other.line != 0 && time < other.time {
		if o.contradictions == 0 {
			o.example = fmt.Sprintf("line %d is earlier than line %d", e.line, other.line)
		}
		o.contradictions++
	}
	if own.line == 0 || time > own.time {
		*own = stamp{time, e.line}
	}
}

// timeOf returns an event's :time, if it is a number.
func timeOf(form *edn.Value) (float64, bool) {
	for i := 0; form.Kind == edn.Map && i < len(form.Items); i += 2 {
		if name(&form.Items[i]) == "time" {
			time, err := strconv.ParseFloat(form.Items[i+1].Text, 64)
			return time, err == nil
		}
	}
	return 0, false
}

func (o *timeOrder) report(h *History) {
	h.note(o.contradictions, "event", "whose time contradicts the order of the lines ("+o.example+
		"): only that order was checked, so sort the events by time if the times are right")
	if o.contradictions > 0 {
		h.assume(always, "the order of the lines is right, not :time")
	}
}
