// Package statements verifies the text of an explanation against the run that it describes.
//
// It records the run itself, and uses none of the explainer's code. Each kind of statement has a pattern, and a
// function that recomputes it from the trace. A number or a negation that no pattern covers is an error too, so a new
// kind of sentence needs a new row.
package statements

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"raftsim/internal/failure"
)

// statement is a kind of clause. holds is nil for one that states nothing about the run, such as a quoted setting.
type statement struct {
	pattern string
	holds   func(s *scope, a args) bool
}

// args holds the values of a pattern's groups: a node, number or time, or a set for a list of nodes. A group that is
// absent, or is other text, has 0.
type args []int64

// scope is the context of a clause.
type scope struct {
	*Trace
	// moment is the event of the line. Other lines have ID 0, and the time of the state section or of the failure.
	moment
	// subject is the node that "it" refers to, and words holds the text of the pattern's groups.
	subject int64
	words   []string
	line    string
	// from and to bound the period over which the line counts.
	from, to int64
}

const (
	duration = `(?:\d+h)?(?:\d+m)?[\d.]+(?:ns|µs|ms|s)\b`
	nodeList = `n\d+(?:(?:, n\d+)* and n\d+)?`
)

var placeholders = strings.NewReplacer(
	"{n}", `(n\d+)`, "{nodes}", `(?P<set>`+nodeList+`)`, "{d}", `(-?\d+)`, "{t}", "("+duration+")",
	"{entries}", `entr(?:y|ies) (\d+)(?: to (\d+))?`, "{place}", `index (\d+)(?: of term (\d+))?`,
)

func compile(pattern string) *regexp.Regexp { return regexp.MustCompile(placeholders.Replace(pattern)) }

var table = sync.OnceValues(func() (rows []statement, patterns []*regexp.Regexp) {
	rows = slices.Concat(eventStatements, stateStatements, periodStatements, causeStatements, quotations)
	for _, row := range rows {
		patterns = append(patterns, compile(row.pattern))
	}
	return rows, patterns
})

var (
	stepLine    = compile(`^ *{t}  #{d} +(.*)`)
	stateTitle  = compile(`(?m)^state at {t}:`)
	period      = compile(`\(counted from {t} to {t}\)`)
	subjects    = compile(`(?:^|: )(?:client \d+ asks |the scenario fires )?{n}`)
	sharedState = compile(`^each of {nodes}( .*)`)
	nodeName    = compile(`\bn{d}\b`)
	checkable   = regexp.MustCompile(`\b(\d|(no|not|never|none|nothing|neither|cannot|only)\b)`)
	fractions   = regexp.MustCompile(`\b(\d+)\.\d{3,}(ms)\b|(\d\.\d{3})\d+(s)\b`)
	// otherSections have no statements about this run: they quote output, give advice, or report other runs.
	otherSections = regexp.MustCompile(`^(experiments|advice|numbering|in the Raft library|last output|latest commands|` +
		`steps that fail)`)
)

// Check returns the statements of an explanation that are false, or that it cannot check. rule is the explanation's
// citation of the paper.
func (t *Trace) Check(text, rule string) (problems []string) {
	end, skip := int64(t.Result.At), false
	if m := stateTitle.FindStringSubmatch(text); m != nil {
		end = valueOf(m[1])
	}
	for line := range strings.Lines(strings.Replace(text, rule, "", 1)) {
		if !strings.HasPrefix(line, " ") {
			skip = otherSections.MatchString(line)
		}
		s := scope{Trace: t, moment: moment{at: end}, to: end}
		if m := stepLine.FindStringSubmatch(line); m != nil {
			s.at, s.id, line = valueOf(m[1]), valueOf(m[2]), m[3]
			if !s.isOnTime() {
				problems = append(problems, fmt.Sprintf("false: event %d is not at %s", s.id, m[1]))
			}
		}
		if m := period.FindStringSubmatch(line); m != nil {
			s.from, s.to = valueOf(m[1]), valueOf(m[2])
		}
		line = strings.TrimSpace(line)
		if m := sharedState.FindStringSubmatch(line); m != nil {
			for _, node := range nodeName.FindAllString(m[1], -1) {
				problems = append(problems, s.checkLine(node+m[2])...)
			}
		} else if !skip {
			problems = append(problems, s.checkLine(line)...)
		}
	}
	return problems
}

// isOnTime allows for a fault or a check between two events, which has the ID of the earlier one.
func (s *scope) isOnTime() bool {
	const rounding = int64(time.Microsecond)
	return s.timeOf(s.id) <= s.at+rounding && (s.id >= last(s.events).id || s.at <= s.timeOf(s.id+1)+rounding)
}

func (s *scope) checkLine(line string) (problems []string) {
	own := s.withoutVerdict(line)
	rest := []byte(own)
	check := func(row statement, pattern *regexp.Regexp, text string) {
		for _, span := range pattern.FindAllStringSubmatchIndex(text, -1) {
			copy(rest[span[0]:], strings.Repeat(" ", span[1]-span[0]))
			if row.holds != nil && !row.holds(s, s.bind(pattern, line, span)) {
				problems = append(problems, fmt.Sprintf("false: %q in: %s", line[span[0]:span[1]], line))
			}
		}
	}
	for _, row := range verdictStatements {
		check(row, compile(row.pattern), line)
	}
	rows, patterns := table()
	for i, row := range rows {
		check(row, patterns[i], own)
	}
	if checkable.Match(rest) {
		left := strings.Join(strings.Fields(string(rest)), " ")
		problems = append(problems, fmt.Sprintf("unchecked: %q in: %s", left, line))
	}
	return problems
}

// withoutVerdict blanks the messages of the checks, which have their own tests.
func (t *Trace) withoutVerdict(line string) string {
	r := &t.Result
	property, detail := r.Violation()
	code := r.Code
	if r.Finding != nil {
		code = r.Finding.Code
	}
	quoted := []string{
		r.Detail, detail, failure.Expecting(&r.Fields), strings.TrimPrefix(detail, failure.Location(&r.Fields)),
	}
	if kind := failure.Lookup(property, code); kind != nil {
		headline := kind.Headline(r.Fields)
		quoted = append(quoted, headline, kind.Message(r.Fields), strings.ToLower(headline[:1])+headline[1:])
	}
	for _, d := range r.Deviations {
		if kind := failure.Lookup(d.Property, d.Code); kind != nil {
			quoted = append(quoted, "at "+d.Fields.To.String()+", "+kind.Message(d.Fields), kind.Message(d.Fields), d.Code)
		}
	}
	if loop, ok := strings.CutPrefix(r.Fields.Text, "; "); ok {
		quoted = append(quoted, loop)
	}
	slices.SortStableFunc(quoted, func(a, b string) int { return len(b) - len(a) })
	for _, text := range append(quoted, r.Fields.Storage.Evidence) {
		text, _, _ = strings.Cut(text, " (paper ")
		text, _, _ = strings.Cut(text, " (dissertation ")
		for _, form := range []string{text, fractions.ReplaceAllString(text, "$1$2$3$4")} {
			line = strings.ReplaceAll(line, form, strings.Repeat(" ", len(form)))
		}
	}
	return line
}

// bind sets the subject and the words of a match, and returns its values.
func (s *scope) bind(pattern *regexp.Regexp, line string, span []int) (a args) {
	s.subject, s.words, s.line = int64(s.Result.Fields.Node), nil, line
	start := line[:span[1]]
	if s.id == 0 { // only an event lists the changes of another node after a colon
		start, _, _ = strings.Cut(start, ": ")
	}
	if m := last(subjects.FindAllStringSubmatch(start, -1)); m != nil {
		s.subject = valueOf(m[1])
	}
	for i, name := range pattern.SubexpNames()[1:] {
		word := line[max(span[2*i+2], 0):max(span[2*i+3], 0)]
		value := valueOf(word)
		if name == "set" {
			value = setIn(word)
		}
		s.words, a = append(s.words, word), append(a, value)
	}
	return a
}

func setIn(text string) (set int64) {
	for _, node := range nodeName.FindAllString(text, -1) {
		set |= 1 << valueOf(node)
	}
	return set
}

func valueOf(word string) int64 {
	if n, err := strconv.ParseInt(strings.TrimPrefix(word, "n"), 10, 64); err == nil {
		return n
	}
	if d, err := time.ParseDuration(word); err == nil {
		return int64(d)
	}
	return 0
}

// is reports whether a node's state meets a condition in the line's event, or at its time.
func (s *scope) is(node int64, meets func(state) bool) bool {
	if s.id == 0 {
		return meets(s.stateAt(node, s.at-1)) || s.ever(node, func(n state) bool { return near(n.at, s.at) && meets(n) })
	}
	return meets(last(filter(s.states[node], func(n state) bool { return n.id <= s.id }))) ||
		s.ever(node, func(n state) bool { return n.id == s.id && meets(n) })
}

// before returns a node's state before the line's event.
func (s *scope) before(node int64) state {
	return last(filter(s.states[node], func(n state) bool { return n.id < s.id }))
}

// becomes reports whether the line's event has made the subject meet a condition.
func (s *scope) becomes(meets func(state) bool) bool {
	return s.ever(s.subject, func(n state) bool { return n.id == s.id && meets(n) })
}

// here returns the messages that the line's event has delivered.
func (s *scope) here() messages { return s.arrived.in(s.id) }

// past returns the messages that have arrived up to the line's time.
func (s *scope) past() messages { return s.arrived.within(0, s.at) }

func (s *scope) occurs(meets func(event) bool) bool {
	return slices.ContainsFunc(s.events, func(e event) bool { return e.id == s.id && meets(e) })
}
