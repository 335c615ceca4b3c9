package where

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/source"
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
	errorCheck  = regexp.MustCompile(`\berr != nil \{$`)
	channelCase = regexp.MustCompile(`^case .*<-`)
	branch      = regexp.MustCompile(`^(\} )?(else if|if|elif|case|switch|match)\b`)
	loop        = regexp.MustCompile(`^(for|while)\b`)
	// stateChange matches an assignment to a field.
	stateChange = regexp.MustCompile(`^[\w\[\]]+(\.|->)[\w.\[\]>-]+(, [\w.\[\]]+)*( [-+]?= |\+\+|--)`)
	// clearing matches an assignment that resets a field.
	clearing = regexp.MustCompile(`^\w+(\.|->)[\w.]+ = (""|0|-1|nil|None|none|null|NULL|nullptr);?$`)
	relation = regexp.MustCompile(`[=!<>]=| [<>] `)
	// fileOperation matches a call that writes, renames or syncs a file.
	fileOperation = regexp.MustCompile(
		`(?i)\b(write_?file|f?open(file)?|create|rename|replace|f(data)?sync|sync(_all|_data)?|` +
			`(f|file|fs)(\.|::)write\w*)\(`)
	transport = regexp.MustCompile(`(?i)json|http|marshal|encode|decode|socket|\bconn\b|\bctx\b`)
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
		for _, c := range candidates(steps[i].Lines, about.names, namesOf(focus[i]), property == script.NoPanic) {
			c.step = i
			if len(steps) > 1 && focus[i].decisive {
				c.score += 2
			}
			if about.files && focus[i].decisive && affectsDurability(c.line) {
				c.score += 10
			}
			if mentions(c.line.Function, about.functions) > 0 && !routine.MatchString(strings.TrimSpace(c.line.Text)) {
				c.score += 10
			}
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	var chosen []*Line
	counts := make([]int, len(steps))
	for _, limit := range []int{minSelected, maxSelected} {
		for _, c := range all {
			shown := slices.ContainsFunc(chosen, func(l *Line) bool { return l.position() == c.line.position() })
			if !shown && counts[c.step] < limit && len(chosen) < maxSelected && (c.score >= 0 || counts[c.step] == 0) {
				c.line.Selected, chosen = true, append(chosen, c.line)
				counts[c.step]++
			}
		}
	}
}

// affectsDurability reports whether a line operates on a file, or decides about a sync.
func affectsDurability(line *Line) bool {
	return fileOperation.MatchString(line.Text) || isBranch(line) && mentions(line.Text, []string{"sync", "flush"}) > 0
}

// candidates scores the distinct lines of a path. In a crash, the last lines count most.
func candidates(lines []Line, ruleNames, stepNames []string, crashed bool) (found []candidate) {
	indexes, previous := map[source.Line]int{}, map[int]*Line{}
	find := func(l *Line) *candidate { return &found[indexes[l.position()]] }
	for i := range lines {
		line := &lines[i]
		at := line.position()
		if _, seen := indexes[at]; !seen {
			indexes[at] = len(found)
			found = append(found, candidate{line: line, score: score(line, ruleNames, stepNames)})
			if before := previous[line.Task]; before != nil && isBranch(before) && turnsAt(before, line) {
				find(before).score += 2
			}
		}
		if fromEnd := len(lines) - i; crashed && fromEnd <= maxSelected {
			find(line).score = 100 - fromEnd
		}
		previous[line.Task] = line
	}
	return found
}

// isBranch reports whether a line may be a branch. Any line may, if its text is unknown.
func isBranch(line *Line) bool {
	return line.Text == "" || branch.MatchString(strings.TrimSpace(line.Text))
}

// turnsAt reports whether a branch leaves the usual path, or leads into its own body.
func turnsAt(branch, next *Line) bool {
	indent := func(l *Line) int { return len(l.Text) - len(strings.TrimLeft(l.Text, " \t")) }
	isBody := next.File == branch.File && next.Number == branch.Number+1 && indent(next) > indent(branch)
	return isBody || next.Unusual && !branch.Unusual
}

func score(line *Line, ruleNames, stepNames []string) (score int) {
	text := strings.TrimSpace(line.Text)
	switch {
	case text == "":
		score = 2 - min(line.Depth, 2)
	case routine.MatchString(text):
		return -10
	case errorCheck.MatchString(text), channelCase.MatchString(text):
	case branch.MatchString(text):
		score = 4
	case stateChange.MatchString(text), relation.MatchString(text) && !loop.MatchString(text):
		score = 3
	}
	if line.Unusual {
		score += 2
	}
	if clearing.MatchString(text) && mentions(text, ruleNames) > 0 {
		score += 3
	}
	if transport.MatchString(text) {
		score -= 3
	}
	if line.Concurrent {
		score -= 4
	}
	score += 2*min(mentions(text, ruleNames), 2) + min(mentions(text, stepNames), 1)
	return score + 2*min(mentions(line.Function, slices.Concat(ruleNames, stepNames)), 1)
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
