package checker

import (
	"fmt"
	"strconv"
	"time"
)

// Labels lets messages and pictures use the notation of the file that a history was read from. Any field may be nil.
type Labels struct {
	// Position returns the line that records an operation, or 0. The file is "" unless the history spans several.
	Position func(handle int) (file string, line int)
	// Client names a client. The default is its number.
	Client func(id uint64) string
	// Value formats a value. The default is a quoted string.
	Value func(value string) string
	// Time formats a call or return time. The default is a duration.
	Time func(at time.Duration) string
	// Culprit describes the impossible operation on a key in the terms of the data type, such as a lock, given its
	// position. It returns "" for the default description.
	Culprit func(key string, c *Culprit, where string) string
}

// SetLabels sets the notation that outcomes use for this history.
func (h *History) SetLabels(l Labels) { h.labels = l }

// notation returns the labels, adjusted for [History.CountEvents].
func (h *History) notation() Labels {
	l := h.labels
	if h.events && l.Time == nil {
		l.Time = func(at time.Duration) string { return fmt.Sprintf("event %d", at) }
	}
	if l.Position == nil && h.lines != nil {
		lines := h.lines
		l.Position = func(handle int) (string, int) {
			if handle >= len(lines) {
				return "", 0 // added after the file was read
			}
			return "", int(lines[handle])
		}
	}
	return l
}

func (l *Labels) position(handle int) (file string, line int) {
	if l.Position == nil {
		return "", 0
	}
	return l.Position(handle)
}

// place formats the position of an operation, or returns "" if it has none.
func (l *Labels) place(handle int) string {
	switch file, line := l.position(handle); {
	case line == 0:
		return ""
	case file == "":
		return fmt.Sprintf("line %d", line)
	default:
		return fmt.Sprintf("%s:%d", file, line)
	}
}

func (l *Labels) client(id uint64) string {
	if l.Client == nil {
		return strconv.FormatUint(id, 10)
	}
	return l.Client(id)
}

func (l *Labels) value(v string) string {
	if l.Value == nil {
		return strconv.Quote(v)
	}
	return l.Value(v)
}

// brief formats a value and elides the middle of a long one.
func (l *Labels) brief(v string) string { return elide(l.value(v), 0) }

// elide shortens a long text. It keeps both ends and the surroundings of the rune at index focus.
func elide(text string, focus int) string {
	const margin = 20
	runes := []rune(text)
	if len(runes) <= 4*margin {
		return text
	}
	var out []rune
	for i, r := range runes {
		if i < margin || i >= len(runes)-margin || i >= focus-margin && i < focus+margin {
			out = append(out, r)
		} else if out[len(out)-1] != '…' {
			out = append(out, '…')
		}
	}
	return string(out)
}

func (l *Labels) time(at time.Duration) string {
	if l.Time == nil {
		return at.String()
	}
	return l.Time(at)
}
