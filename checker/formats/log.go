package formats

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"raftsim/checker/formats/edn"
)

// Jepsen also prints events as text: alone in history.txt, and after the logger's name in jepsen.log. An error may
// follow the value, and may span several lines.
//
//	3	:ok	:cas	[1 2]
//	2024-05-01 10:00:00,000{GMT}	INFO	[jepsen worker 3] jepsen.util: 3	:invoke	:cas	[1 2]

// readText reads history.txt.
func (l *eventLog) readText(in io.Reader) error { return l.readLines(in, false) }

// readLog reads jepsen.log, most of whose other lines come from other loggers.
func (l *eventLog) readLog(in io.Reader) error { return l.readLines(in, true) }

func (l *eventLog) readLines(in io.Reader, log bool) error {
	text, err := io.ReadAll(in)
	if err != nil {
		return err
	}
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
		case e.process == "", e.process == "nemesis":
			continue
		case !ok || log && !logged && !numeric(e.process):
			l.skipLine(line, number, log)
			continue
		case isEventType(e.process) || e.f == "":
			return fmt.Errorf("line %d: incomplete event, want a process, type, operation and value: 0 :ok :read 1", number)
		}
		if err := l.readValue(&e, value); err != nil {
			return fmt.Errorf("line %d: %w", number, err)
		}
		if err := l.add(e); err != nil {
			return err
		}
	}
	return nil
}

// eventInLine matches the process, type and operation of an event anywhere in a line. It does not match the maps in
// Jepsen's analysis, in which :type precedes the type.
var eventInLine = regexp.MustCompile(`\d[^\s,]*\s+[^\s,]*:(invoke|ok)[^\s,]*\s+[^\s,]*:\w`)

// skipLine records a line that is no event. The other lines of a log are expected, unless they resemble an event.
func (l *eventLog) skipLine(line []byte, number int, log bool) {
	mentionsType := bytes.Contains(line, []byte(":invoke")) || bytes.Contains(line, []byte(":ok"))
	damaged := mentionsType && eventInLine.Match(line)
	if damaged {
		l.damagedLine = cmp.Or(l.damagedLine, number)
	}
	if damaged || !log {
		l.skipped = append(l.skipped, number)
	}
}

// readValue reads the value of an event from the rest of its line.
func (l *eventLog) readValue(e *event, text []byte) (err error) {
	if len(text) == 0 {
		return nil
	}
	r := edn.NewReader(string(text))
	if e.value, err = r.Form(); err != nil {
		return err
	}
	rest := []byte(r.Rest())
	if len(rest) == 0 || !e.constrains() {
		return nil
	}
	if first, _ := utf8.DecodeRune(rest); !unicode.IsSpace(first) && first != ',' {
		joined, _ := word(rest)
		return fmt.Errorf("unexpected %q directly after the value %s; remove it, or put the value in quotes",
			joined, short(&e.value))
	}
	l.ignored.add("the text after the value", e.line)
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
