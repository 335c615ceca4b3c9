package where

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/model/script"
)

// A step runs far more lines than fit on a screen. This file prefers those that decide something or change state, that
// set the step apart from others, and whose names fit the broken rule. The choice claims nothing about a line.

// maxSelected is the number of lines that are shown by default, and minSelected the least that each step gets.
const maxSelected, minSelected = 12, 2

// Patterns for the text of a line, in Go, C, C++, Rust and Python.
var (
	// routine matches braces, declarations, locking, logging and the handling of errors.
	routine = regexp.MustCompile(`^[\])},;\s]*(else)?\s*[{:]?$|^(go |defer )?func\b|^(pub |async |static )*(fn|def) |` +
		`^(var \w+ [\w.*\[\]]+|try:|select \{|switch \{|for \{|return|return nil|return err)$|^defer |` +
		`(?i:\b\w*(un)?lock(_guard)?\b[(<]|^with .*lock)|^(log|logger|logging|slog|fmt)\.(Print|Fprint|[DdIiWwEe])|` +
		`^(e?print(ln|f)?!?|fprintf)\(`)
	errorCheck = regexp.MustCompile(`\berr != nil \{$`)
	branch     = regexp.MustCompile(`^(\} )?(else if|if|elif|case|switch|match)\b`)
	loop       = regexp.MustCompile(`^(for|while)\b`)
	// stateChange matches an assignment to a field.
	stateChange = regexp.MustCompile(`^[\w\[\]]+(\.|->)[\w.\[\]>-]+(, [\w.\[\]]+)*( [-+]?= |\+\+|--)`)
	comparison  = regexp.MustCompile(`[=!<>]=| [<>] `)
	transport   = regexp.MustCompile(`(?i)json|http|marshal|encode|decode|socket|\bconn\b|\bctx\b`)
)

// candidate is the first execution of a line in a step.
type candidate struct {
	line        *Line
	step, score int
}

// selectLines marks the lines that are shown by default.
func selectLines(steps []Step, about *topic, focus []*step, property string) {
	var all []candidate
	for i := range steps {
		found := candidates(steps[i].Lines, about, property == script.NoPanic)
		for k := range found {
			found[k].step = i
			// A request that a timer sends only reveals what an earlier step has decided.
			if i == 0 && len(steps) > 1 && focus[0].activity == sending {
				found[k].score -= 2
			}
		}
		all = append(all, found...)
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	var chosen []*Line
	counts := make([]int, len(steps))
	for _, limit := range []int{minSelected, maxSelected} {
		for _, c := range all {
			shown := slices.ContainsFunc(chosen, func(l *Line) bool {
				return l.File == c.line.File && l.Number == c.line.Number
			})
			if !c.line.Selected && (!shown || limit == minSelected) && counts[c.step] < limit && len(chosen) < maxSelected {
				c.line.Selected, chosen = true, append(chosen, c.line)
				counts[c.step]++
			}
		}
	}
}

// candidates scores the distinct lines of a path. In a crash, the last lines count most.
func candidates(lines []Line, about *topic, crashed bool) (found []candidate) {
	type position struct {
		file   string
		number int
	}
	indexes, previous := map[position]int{}, map[int]*Line{}
	for i := range lines {
		line := &lines[i]
		at := position{line.File, line.Number}
		k, seen := indexes[at]
		if !seen {
			k, indexes[at] = len(found), len(found)
			found = append(found, candidate{line: line, score: score(line, about)})
		}
		// The branch before an unusual line is where the step left the usual path.
		if before := previous[line.Task]; !seen && line.Unusual && before != nil && !before.Unusual && isBranch(before) {
			found[indexes[position{before.File, before.Number}]].score += unusualBonus
		}
		if fromEnd := len(lines) - i; crashed && fromEnd <= maxSelected {
			found[k].score = max(found[k].score, 100-fromEnd)
		}
		previous[line.Task] = line
	}
	return found
}

const unusualBonus = 3

// isBranch reports whether a line may be a branch. Any line may, if its text is unknown.
func isBranch(line *Line) bool {
	return line.Text == "" || branch.MatchString(strings.TrimSpace(line.Text))
}

func score(line *Line, about *topic) (score int) {
	text := strings.TrimSpace(line.Text)
	switch {
	case text == "":
		score = -min(line.Depth, 2)
	case routine.MatchString(text):
		return -10
	case errorCheck.MatchString(text):
	case branch.MatchString(text):
		score = 4
	case stateChange.MatchString(text), comparison.MatchString(text) && !loop.MatchString(text):
		score = 3
	}
	if line.Unusual {
		score += unusualBonus
	}
	if transport.MatchString(text) {
		score -= 3
	}
	return score + 2*min(mentions(text, about.names), 2) + 2*min(mentions(line.Function, about.names), 1)
}

// mentions counts the names that occur in a text, whatever its case and underscores.
func mentions(text string, names []string) (count int) {
	text = strings.ToLower(strings.ReplaceAll(text, "_", ""))
	for _, name := range names {
		if strings.Contains(text, name) {
			count++
		}
	}
	return count
}
