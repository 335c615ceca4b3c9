// Package statements verifies the text of an explanation against the run that it describes.
//
// It records the run itself, and uses none of the explainer's code. Each kind of statement has a pattern, and a
// function that recomputes it from the trace. A word that no pattern covers is an error too, so a new kind of sentence
// needs a new row.
package statements

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/util/lists"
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
	// step is set for the line of an event, and section is the title above the line.
	step    bool
	section string
	// shown is the last event of the text whose effects the state section must have.
	shown int64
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

// matcher is a row's pattern, with a text that each match contains. Trying every pattern would cost more than the run.
type matcher struct {
	literal string
	pattern func() *regexp.Regexp
}

var patterns = sync.OnceValue(func() map[string]*matcher {
	all := map[string]*matcher{}
	for _, row := range allRows() {
		m := &matcher{pattern: sync.OnceValue(func() *regexp.Regexp { return compile(row.pattern) })}
		if tree, err := syntax.Parse(row.pattern, syntax.Perl); err == nil {
			m.literal = requiredText(tree)
		}
		all[row.pattern] = m
	}
	return all
})

var placeholder = regexp.MustCompile(`\{\w+\}?`)

// requiredText returns the longest text of a pattern that is outside its groups and placeholders.
func requiredText(tree *syntax.Regexp) (longest string) {
	texts := []string{}
	switch tree.Op {
	case syntax.OpLiteral:
		texts = placeholder.Split(string(tree.Rune), -1)
	case syntax.OpConcat:
		for _, part := range tree.Sub {
			texts = append(texts, requiredText(part))
		}
	}
	for _, text := range texts {
		if len(text) > len(longest) && !strings.ContainsAny(text, "{}") {
			longest = text
		}
	}
	return longest
}

func allRows() []statement {
	return slices.Concat(eventStatements, actionStatements, stateStatements, periodStatements, causeStatements,
		verdictStatements, listStatements, refusalStatements, premises, messageStatements, experimentStatements, quotations)
}

var (
	stepLine      = compile(`^ *{t}  #{d} +(.*)`)
	stateTitle    = compile(`(?m)^state (?:at|(just before)) {t}:`)
	period        = compile(`\(counted from {t} to {t}\)`)
	subjects      = compile(`(?:^|: )(?:client \d+ asks |the scenario fires )?{n}`)
	sharedState   = compile(`^each of {nodes}( .*)`)
	entryPosition = regexp.MustCompile(`^line [^ ]*: `)
	nodeName      = compile(`\bn{d}\b`)
	// connectives join clauses, and state nothing by themselves.
	connectives = regexp.MustCompile(`\b(and|then|but|because|although|while|after|earlier|it|n\d+)\b|[^\pL\d]`)
	seriesLine  = compile(`^{n} to {nodes}: `)
	fractions   = regexp.MustCompile(`\b(\d+)\.\d{3,}(ms)\b|(\d\.\d{3})\d+(s)\b`)
	// otherSections have no statements about this run: they quote output, give advice, or report other runs.
	otherSections = regexp.MustCompile(`^(experiments|advice|numbering|in the Raft library|last output|latest ` +
		`commands|steps that fail)`)
)

// Check returns the statements of an explanation that are false, or that it cannot check. rule is the explanation's
// citation of the paper.
func (t *Trace) Check(text, rule string) (problems []string) {
	end, section, before := int64(t.Result.At), "", false
	if m := stateTitle.FindStringSubmatch(text); m != nil {
		end, before = valueOf(m[2]), m[1] != ""
	}
	whole := scope{Trace: t, moment: moment{at: end}, to: end}
	problems = whole.apply(premises, text, text, []byte(text))
	for line := range strings.Lines(strings.Replace(text, rule, "", 1)) {
		if !strings.HasPrefix(line, " ") {
			section = line
		}
		s := whole
		if m := stepLine.FindStringSubmatch(line); m != nil {
			s.at, s.id, s.step, line = valueOf(m[1]), valueOf(m[2]), true, m[3]
			if !s.isOnTime() {
				problems = append(problems, fmt.Sprintf("false: event %d is not at %s", s.id, m[1]))
			}
			if !before && s.at <= end && !strings.HasPrefix(line, "the check fails") {
				whole.shown = s.id
			}
		}
		s.section = section
		if m := period.FindStringSubmatch(line); m != nil {
			s.from, s.to = valueOf(m[1]), valueOf(m[2])
		}
		line = strings.TrimSpace(line)
		if m := sharedState.FindStringSubmatch(line); m != nil {
			for _, node := range nodeName.FindAllString(m[1], -1) {
				problems = append(problems, s.checkLine(node+m[2])...)
			}
		} else if !otherSections.MatchString(section) {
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

func (s *scope) checkLine(line string) []string {
	own := s.withoutVerdict(line)
	rows := slices.Concat(stateStatements, periodStatements, causeStatements, refusalStatements, quotations)
	switch {
	case strings.HasPrefix(s.section, "other faults"), strings.HasPrefix(s.section, "activities"):
		rows = listStatements
	case s.step && !seriesLine.MatchString(line): // a fact about one message need not hold for its series
		own, rows = s.withoutVerdict(s.withoutNotes(line)), slices.Concat(eventStatements, actionStatements, rows)
	}
	rest := []byte(own)
	problems := append(s.apply(verdictStatements, line, line, rest), s.apply(rows, line, own, rest)...)
	if len(connectives.ReplaceAll(rest, nil)) > 0 {
		left := strings.Join(strings.Fields(string(rest)), " ")
		problems = append(problems, fmt.Sprintf("unchecked: %q in: %s", left, line))
	}
	return problems
}

// apply checks the matches of some rows in own, which is a line without its quotations, and blanks them in rest.
func (s *scope) apply(rows []statement, line, own string, rest []byte) (problems []string) {
	for _, row := range rows {
		m := patterns()[row.pattern]
		if !strings.Contains(own, m.literal) {
			continue
		}
		pattern := m.pattern()
		for _, span := range pattern.FindAllStringSubmatchIndex(own, -1) {
			copy(rest[span[0]:], strings.Repeat(" ", span[1]-span[0]))
			s.met = lists.AppendNew(s.met, row.pattern)
			if row.holds != nil && !row.holds(s, s.bind(pattern, line, span)) {
				problems = append(problems, fmt.Sprintf("false: %q in: %s", line[span[0]:span[1]], line))
			}
		}
	}
	return problems
}

// withoutNotes blanks the clauses that quote what a test has logged or injected at the time of the line.
func (s *scope) withoutNotes(line string) string {
	var notes []string
	for _, l := range s.output {
		if l.node == 0 && near(l.at, s.at) {
			notes = append(notes, entryPosition.ReplaceAllString(l.text, ""))
		}
	}
	for _, f := range s.faults {
		if f.Text != "" && near(int64(f.Start.At), s.at) {
			notes = append(notes, f.Text)
		}
	}
	slices.SortFunc(notes, func(a, b string) int { return len(b) - len(a) })
	line = "; " + line + ";"
	for _, note := range notes {
		for _, end := range []string{";", ":"} {
			line = strings.ReplaceAll(line, "; "+note+end, "; "+strings.Repeat(" ", len(note))+end)
		}
	}
	return line[2 : len(line)-1]
}

// withoutVerdict blanks the messages of the checks, which are left to checkMessages.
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
	for _, text := range append(quoted, r.Fields.Storage.Evidence, r.Fields.OwnCluster()) {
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
		first := last(filter(s.states[node], func(n state) bool { return n.at < s.at || n.id <= s.shown && n.at <= s.at }))
		return meets(first) || s.ever(node, func(n state) bool { return n.id > first.id && near(n.at, s.at) && meets(n) })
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
