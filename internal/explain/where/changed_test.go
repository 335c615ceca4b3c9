package where

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/gotrace"
	"raftsim/internal/linux/source"
	"raftsim/internal/util/goprobe"
)

const editedSource = `package p
func vote() {
	a = 1
	b = 2
	c = min(3,
		4)
	d = 5
	e = 6
}
func commit() {
	f = 7
}
func unused() {
	g = 8
}
`

// changedReport runs all lines before the function unused. Later lines have better scores.
func changedReport(t *testing.T, edits ...goprobe.Lines) *Report {
	program, span := &goprobe.Program{}, gotrace.Span{Event: 7, Node: 2}
	text, err := program.Instrument(goprobe.File{Name: "p/a.go", Path: "/a.go", Text: []byte(editedSource), Edits: edits})
	require.NoError(t, err)
	ran, _, _ := strings.Cut(string(text), "unused")
	var candidates []candidate
	for i, probe := range regexp.MustCompile(`At\((\d+)`).FindAllStringSubmatch(ran, -1) {
		id, err := strconv.Atoi(probe[1])
		require.NoError(t, err)
		span.Words = append(span.Words, goprobe.Word(id))
		candidates = append(candidates, candidate{at: int32(i), last: int32(i), score: i})
	}
	p := &probed{inquiry: &inquiry{finder: &source.Finder{}}}
	p.dependences = newDependences(newExecution(program, &gotrace.Trace{Spans: []gotrace.Span{span}}, p.finder), nil)
	step := Step{shown: []Line{p.hit(1).line(p.finder), p.hit(7).line(p.finder)}}
	return p.markChanged(&Report{Changed: p.changedLines(candidates), Steps: []Step{step}})
}

func TestChangedLinesAreNearestToEdits(t *testing.T) {
	for name, c := range map[string]struct {
		first, last int32
		want        string
	}{
		"one line":                   {4, 4, "3 4edited 5 "},
		"continuation line":          {6, 6, "5edited 7 8 "},
		"deletion":                   {8, 7, "5 7 8 "},
		"deletion between functions": {10, 9, ""},
		"function that did not run":  {14, 14, ""},
		"best function first":        {8, 10, "10edited 11 5 7 8edited "},
	} {
		got := ""
		for _, l := range changedReport(t, goprobe.Lines{First: c.first, Last: c.last}).Changed {
			got += fmt.Sprintf("%d%s ", l.Number, l.Role)
		}
		require.Equal(t, c.want, got, name)
	}
}

func TestChangedLinesComeFirstAndAreMarked(t *testing.T) {
	text := changedReport(t, goprobe.Lines{First: 11, Last: 11}).Text(false)
	require.Regexp(t, `(?s)^where: [^\n]*git diff.*edited a.go:11 \+  f = 7  \(n2, event 7\).*a.go:3 +a = 1.*:11 \+`, text)
	require.NotRegexp(t, `\+|git`, changedReport(t).Text(false))
}
