package auto

import (
	"cmp"
	"go/ast"
	"slices"
	"strconv"
	"strings"
)

// edit puts something around a piece of source.
type edit struct {
	from, to int
	// write returns the piece as it is to be, given what writes a part of it with all edits that are within.
	write func(part func(ast.Node) string) string
}

func number(n int) string { return strconv.Itoa(n) }

// call puts a call in the place of an expression.
func (f *finder) call(e ast.Expr, name string, change int, args ...ast.Expr) {
	f.edits = append(f.edits, edit{f.at(e.Pos()), f.at(e.End()), func(part func(ast.Node) string) string {
		text := name + "(" + number(change)
		for _, a := range args {
			text += ", " + part(a)
		}
		return text + ")"
	}})
}

// guard has a statement take place unless one of some changes is played with, and something else after it.
func (f *finder) guard(s ast.Stmt, changes []int, after string) {
	f.edits = append(f.edits, edit{f.at(s.Pos()), f.at(s.End()), func(part func(ast.Node) string) string {
		text := "if "
		for i, c := range changes {
			if i > 0 {
				text += " && "
			}
			text += "!woven(" + number(c) + ")"
		}
		return text + " { " + part(s) + " }" + after
	}})
}

// weave returns the file with all of its changes in.
func (f *finder) weave() string {
	slices.SortStableFunc(f.edits, func(a, b edit) int { return cmp.Or(a.from-b.from, b.to-a.to) }) // those within others come after them
	return f.render(0, len(f.source), 0)
}

// render writes a piece of the file with the edits from the k-th on.
func (f *finder) render(from, to, k int) string {
	var text strings.Builder
	for ; k < len(f.edits) && f.edits[k].from < to; k++ {
		e := &f.edits[k]
		if e.from < from || e.to > to {
			continue // beside it, or within one that is written
		}
		text.WriteString(f.source[from:e.from])
		text.WriteString(e.write(func(n ast.Node) string { return f.render(f.at(n.Pos()), f.at(n.End()), k+1) }))
		from = e.to
	}
	text.WriteString(f.source[from:to])
	return text.String()
}

// Environment variables that select the active change, or name the file that records reached changes.
const (
	ChangeVariable  = "RAFTSIM_CHANGE"
	ReachedVariable = "RAFTSIM_REACHED"
)

// woven is what a package is given for its changes. The file of those reached has a byte for each number. A change counts as reached only where it
// makes a difference there and then: a bound, for example, where both sides are equal. Imports go by names that no test of the package has.
const woven = `
import (
	wovenCmp "cmp"
	wovenOS "os"
	wovenStrconv "strconv"
	wovenSync "sync"
)

var wovenChange, _ = wovenStrconv.Atoi(wovenOS.Getenv("` + ChangeVariable + `"))

var wovenReached = func() *wovenOS.File {
	name := wovenOS.Getenv("` + ReachedVariable + `")
	if name == "" {
		return nil
	}
	f, err := wovenOS.OpenFile(name, wovenOS.O_WRONLY, 0)
	if err != nil {
		panic(err)
	}
	return f
}()

var wovenSeen wovenSync.Map

func woven(change int) bool { return change == wovenChange || wovenReached != nil && wovenReach(change) }

func wovenReach(change int) bool {
	if _, seen := wovenSeen.LoadOrStore(change, true); !seen {
		if _, err := wovenReached.WriteAt([]byte{1}, int64(change)); err != nil {
			panic(err)
		}
	}
	return false
}

func wovenNot(change int, b bool) bool { return b != woven(change) }

func wovenTrue(change int, b bool) bool { return b || woven(change) }

func wovenFalse(change int, b bool) bool { return b && !woven(change) }

func wovenLess[T wovenCmp.Ordered](change int, a, b T) bool { return a < b || a == b && woven(change) }

func wovenLessEqual[T wovenCmp.Ordered](change int, a, b T) bool { return a < b || a == b && !woven(change) }

func wovenGreater[T wovenCmp.Ordered](change int, a, b T) bool { return a > b || a == b && woven(change) }

func wovenGreaterEqual[T wovenCmp.Ordered](change int, a, b T) bool { return a > b || a == b && !woven(change) }

type wovenInteger interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

func wovenPlus[T wovenInteger](change int, a, one T) T {
	if woven(change) {
		return a
	}
	return a + one
}

func wovenMinus[T wovenInteger](change int, a, one T) T {
	if woven(change) {
		return a
	}
	return a - one
}
`
