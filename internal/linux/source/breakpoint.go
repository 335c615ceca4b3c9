package source

import (
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"
)

// ParseLine reads a position such as "raft.go:197".
func ParseLine(text string) (Line, error) {
	at := strings.LastIndex(text, ":")
	number, err := strconv.ParseInt(text[at+1:], 10, 32)
	if at < 1 || err != nil || number < 1 {
		return Line{}, errors.New("want a file and a line, such as raft.go:197")
	}
	return Line{path.Clean(text[:at]), int(number)}, nil
}

func (l Line) String() string { return l.File + ":" + strconv.Itoa(l.Number) }

// Resolve returns the line of the table that a user means. A relative path must be the end of a file's path. The
// error completes a sentence that starts with the program's name.
func (t *Table) Resolve(wanted Line) (Line, error) {
	best := strings.Count(wanted.File, "/") + 1
	if path.IsAbs(wanted.File) { // the program may have been built elsewhere
		best = 1
	}
	var files []string
	for _, file := range t.Files {
		if n := commonSuffix(wanted.File, file); n > best {
			best, files = n, []string{file}
		} else if n == best {
			files = append(files, file)
		}
	}
	if len(files) == 0 {
		return Line{}, fmt.Errorf("has no source file %s outside its libraries", wanted.File)
	} else if len(files) > 1 {
		return Line{}, fmt.Errorf("has both %s and %s; give more of the path", files[0], files[1])
	}
	next := 0
	for site := range t.Sites {
		if l := t.LineOf(site); l.File == files[0] && l.Number >= wanted.Number && (next == 0 || l.Number < next) {
			next = l.Number
		}
	}
	switch next {
	case wanted.Number:
		return Line{files[0], next}, nil
	case 0:
		return Line{}, fmt.Errorf("has no code at or after %v", wanted)
	}
	return Line{}, fmt.Errorf("has no code at %v; the next line with code is %d", wanted, next)
}

// Breakpoint is a [Listener] for one line.
type Breakpoint struct {
	Table *Table
	Line  Line
	// Enabled reports whether the breakpoint applies yet. Reached is called when the line is about to run.
	Enabled func() bool
	Reached func()
}

// Wants implements [Listener].
func (b *Breakpoint) Wants(site int) bool { return b.Table.LineOf(site) == b.Line }

// Round implements [Listener].
func (b *Breakpoint) Round() uint64 {
	if b.Enabled() {
		return 1
	}
	return 0
}

// Hit implements [Listener].
func (b *Breakpoint) Hit(int, uint64) bool {
	b.Reached()
	return false
}
