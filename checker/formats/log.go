package formats

import (
	"bytes"
	"fmt"
	"strings"
	"unicode"

	"raftsim/checker/formats/edn"
)

// Jepsen also prints events as text: alone in history.txt, and after the logger's name in jepsen.log. An error may
// follow the value, and may span several lines.
//
//	3	:ok	:cas	[1 2]
//	2024-05-01 10:00:00,000{GMT}	INFO	[jepsen worker 3] jepsen.util: 3	:invoke	:cas	[1 2]

// readText reads history.txt.
func (l *eventLog) readText(text []byte) error { return l.readLines(text, false) }

// readLog reads jepsen.log, most of whose other lines come from other loggers.
func (l *eventLog) readLog(text []byte) error { return l.readLines(text, true) }

func (l *eventLog) readLines(text []byte, log bool) error {
	number := 0
	for line := range bytes.Lines(text) {
		number++
		logged := false
		if log {
			line, logged = loggedMessage(line)
		}
		e, value, ok := lineEvent(line)
		e.line = number
		switch {
		case log && !logged && (!ok || !numeric(e.process)), e.process == "", e.process == "nemesis":
			continue
		case !ok && !log:
			l.skipped = append(l.skipped, number)
			continue
		case !ok:
			continue
		case isEventType(e.process) || e.f == "":
			return fmt.Errorf("line %d: incomplete event, want a process, type, operation and value: 0 :ok :read 1", number)
		}
		if len(value) > 0 {
			var err error
			if e.value, err = edn.NewReader(value).Form(); err != nil {
				return fmt.Errorf("line %d: %w", number, err)
			}
		}
		if err := l.add(e); err != nil {
			return err
		}
	}
	return nil
}

// loggedMessage strips the prefix from a line by the logger of operations, whose name depends on Jepsen's version.
func loggedMessage(line []byte) (message []byte, ok bool) {
	for _, logger := range []string{"jepsen.util", "jepsen.print"} {
		if _, after, found := bytes.Cut(line, []byte(logger)); found {
			if separator, rest := word(after); separator == "-" || separator == ":" {
				return rest, true
			}
			return after, true
		}
	}
	return line, false
}

// lineEvent splits a line into an event and its unparsed value. It reports whether the line looks like an event, even
// a malformed one.
func lineEvent(line []byte) (e event, value []byte, ok bool) {
	process, line := word(line)
	kind, line := word(line)
	f, line := word(line)
	e = event{process: strings.Trim(process, `:"`), kind: strings.Trim(kind, `:"`), f: strings.Trim(f, `:"`)}
	ok = strings.HasPrefix(kind, ":") && (isEventType(e.kind) || isEventType(e.process) || numeric(process))
	return e, bytes.TrimSpace(line), ok || numeric(process) && isEventType(e.kind)
}

func numeric(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// word returns the first word of a line and the rest.
func word(line []byte) (first string, rest []byte) {
	line = bytes.TrimSpace(line)
	if i := bytes.IndexFunc(line, unicode.IsSpace); i >= 0 {
		return string(line[:i]), line[i:]
	}
	return string(line), nil
}
