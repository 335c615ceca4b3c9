package formats

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/checker/formats/edn"
)

// event is one entry of a Jepsen history: an invocation or a completion.
type event struct {
	line    int
	process string
	kind    string
	f       string
	// key is the :key field of porcupine's test files, or nil.
	key   *edn.Value
	value edn.Value
	// version is the version that came with the value, or nil.
	version *int64
}

// eventLog collects the client events of a file.
type eventLog struct {
	guard  *guard
	events eventStore
	// skipped has the numbers of the lines that hold no client operation and that the user may have meant as one.
	skipped []int
	// damagedLine is the first skipped line that mentions an invocation or a success, or 0.
	damagedLine int
	times       timeOrder
	ignored     ignoredData
	// versioned counts the events from whose values a version was removed.
	versioned int
}

// add appends an event, unless it belongs to the nemesis, Jepsen's fault injector.
func (l *eventLog) add(e event) error {
	if e.process == "nemesis" {
		return nil
	}
	if !isEventType(e.kind) {
		return fmt.Errorf("line %d: type %q is unknown, want invoke, ok, fail or info", e.line, e.kind)
	}
	l.events.add(&e)
	if l.events.len()%(1<<16) == 0 {
		return l.guard.check()
	}
	return nil
}

func isEventType(s string) bool { return s == "invoke" || s == "ok" || s == "fail" || s == "info" }

// readForms reads events written as maps or as [process type f value].
func (l *eventLog) readForms(in io.Reader) error {
	forms := edn.NewStream(in)
	for {
		form, line, err := forms.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		e, err := formEvent(&form)
		e.line = line
		if err != nil {
			return fmt.Errorf("line %d: %w", e.line, err)
		}
		l.times.add(&e, &form)
		l.ignoreOtherFields(&e, &form)
		if err := l.add(e); err != nil {
			return err
		}
	}
}

// constrains reports whether an event says what a client asked or observed. Other events usually carry an error.
func (e *event) constrains() bool {
	return e.process != "nemesis" && (e.kind == "invoke" || e.kind == "ok")
}

// ignoreOtherFields records the fields that could change what an event means, such as the name of a register.
func (l *eventLog) ignoreOtherFields(e *event, form *edn.Value) {
	if form.Kind != edn.Map || !e.constrains() {
		return
	}
	for i := 0; i < len(form.Items); i += 2 {
		switch field := name(&form.Items[i]); field {
		case "process", "type", "f", "value", "key", "time", "index":
		default:
			if form.Items[i+1].Kind != edn.Nil {
				l.ignored.add("the field :"+field, e.line)
			}
		}
	}
}

func formEvent(form *edn.Value) (event, error) {
	names := [...]string{"process", "type", "f", "value", "key"}
	var fields [len(names)]edn.Value
	switch {
	case form.Kind == edn.Map:
		var seen [len(names)]bool
		for i := 0; i < len(form.Items); i += 2 {
			n := slices.Index(names[:], name(&form.Items[i]))
			if n < 0 {
				continue
			}
			if seen[n] {
				return event{}, fmt.Errorf("%s has :%s twice", short(form), names[n])
			}
			fields[n], seen[n] = form.Items[i+1], true
		}
	case form.Kind == edn.Sequence && (len(form.Items) == 3 || len(form.Items) == 4):
		copy(fields[:], form.Items)
	default:
		return event{}, fmt.Errorf("%s is not an event, want %s", short(form), exampleEvent)
	}
	e := event{process: edn.Whole(name(&fields[0])), kind: name(&fields[1]), f: name(&fields[2]), value: fields[3]}
	if fields[4].Kind != edn.Nil {
		e.key = new(fields[4])
	}
	missing := slices.Index([]string{e.process, e.kind, e.f}, "")
	if missing >= 0 && e.process != "nemesis" && (names[missing] != "f" || e.kind != "info") {
		return e, fmt.Errorf("%s has no :%s, want an event such as %s", short(form), names[missing], exampleEvent)
	}
	return e, nil
}

const exampleEvent = "{:process 0, :type :invoke, :f :read, :value nil}"

// name returns the text of a form, without the colon that a JSON export may have kept from a keyword.
func name(v *edn.Value) string { return strings.TrimPrefix(untyped(v), ":") }

// untyped returns the text of a form without the quotes of a string or the colon of a keyword.
func untyped(v *edn.Value) string {
	if v.Kind == edn.Sequence || v.Kind == edn.Set || v.Kind == edn.Map {
		return canonical(v, false)
	}
	return v.Text
}

// short abbreviates a form for an error message.
func short(v *edn.Value) string {
	s := []rune(string(v.Append(nil)))
	if len(s) > 60 {
		s = append(s[:60], '…')
	}
	return string(s)
}

// pair returns the elements of a two-element sequence.
func pair(v *edn.Value) (a, b *edn.Value, ok bool) {
	if v.Kind != edn.Sequence || len(v.Items) != 2 {
		return nil, nil, false
	}
	return &v.Items[0], &v.Items[1], true
}
