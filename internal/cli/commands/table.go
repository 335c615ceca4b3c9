package commands

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/assertion"
	"raftsim/scenarios"
)

// Table collects a sweep, a row for each file.
type Table struct {
	rows       []*row
	index      map[string]*row // by path
	unchecked  triage.SkippedChecks
	assertions assertion.Summary
	// verdicts counts the runs of all rows.
	verdicts map[scenarios.Verdict]uint64
	// known, which may be nil, tells the known failures of a run from its new ones.
	known *triage.Known
	// breaches lists the violations by scenario and kind.
	breaches []*breach
	// runsOf counts the runs by path. The row of a snapshot test has the runs of several scenarios.
	runsOf map[string]uint64
	// brevity says how far lines are merged to fit a screen.
	brevity brevity
}

type row struct {
	name     string
	file     scenarios.File
	verdicts map[scenarios.Verdict]uint64
	runs     uint64
	events   uint64
	commits  uint64
	virtual  time.Duration
	// failures are those told, with their commands; worst is the worst verdict, and wall how long the runs took.
	failures    []string
	causes      []triage.Cause
	worst       scenarios.Verdict
	wall        time.Duration
	unexercised unexercised

	commitsUnknown bool
	// notRun is the reason why the sweep has ended before the row's first run, or "" for an interruption.
	notRun string
	// basic is set if the row is a case or a rule.
	basic *caseTally
	// stage is set if the row belongs to a later stage of the default run.
	stage *stage
	// planned counts the runs that sweeps were given. limited is set if the stage's limit has left some out.
	planned uint64
	limited bool
}

// tellMost is how many failures of one file are printed; more of them say little.
const tellMost = 5

// NewTable returns an empty table for the files.
func NewTable(files []scenarios.File) *Table {
	t := &Table{index: map[string]*row{}, verdicts: map[scenarios.Verdict]uint64{}, runsOf: map[string]uint64{}}
	named := map[string]int{}
	for _, f := range files {
		named[f.Scenario.Name]++
	}
	for _, f := range files {
		name := f.Scenario.Name
		if named[name] > 1 {
			name += " (" + f.Path + ")"
		}
		t.addRow(f, name)
	}
	return t
}

func (t *Table) addRow(f scenarios.File, name string) *row {
	r := &row{name: name, file: f, verdicts: map[scenarios.Verdict]uint64{}}
	if c := cases.At(f.Path); c != nil && f.Draw != nil {
		r.basic = &caseTally{Case: c}
	}
	t.rows = append(t.rows, r)
	t.index[f.Path] = r
	return r
}

// Add counts a run.
func (t *Table) Add(r *scenarios.Result) {
	w := t.index[r.File]
	w.verdicts[r.Verdict]++
	t.verdicts[r.Verdict]++
	w.runs++
	t.runsOf[r.File]++
	w.events += r.Events
	w.commits += r.Commits
	w.commitsUnknown = w.commitsUnknown || r.CommitsUnknown
	w.virtual += r.Virtual
	w.wall += r.Wall
	if graver(r.Verdict, w.worst) {
		w.worst = r.Verdict
	}
	if w.basic != nil {
		w.basic.add(r)
	}
	t.addBreaches(r)
	w.unexercised.add(r)
	t.unchecked.Add(r)
	t.assertions.Add(r.Assertions)
}

// graver says whether a verdict is worse than another.
func graver(a, b scenarios.Verdict) bool {
	order := []scenarios.Verdict{"", scenarios.Pass, scenarios.Inconclusive, scenarios.Error, scenarios.Violation}
	return slices.Index(order, a) > slices.Index(order, b)
}

// keep stores a scenario's first new failures for the JUnit report. A cause that is not stored yet always is.
func (t *Table) keep(s Streams, r *scenarios.Result, m *mutantFlag, known *triage.Known) {
	w := t.index[r.File]
	for _, one := range triage.Failures(r) {
		if w.basic != nil && t.onlyCases() && inAudit(&one) {
			continue // it belongs to the line of its rule or check
		}
		symptom := triage.SymptomOf(&one)
		repeated := slices.Contains(w.causes, symptom.Cause())
		if known.Match(symptom) != nil || len(w.failures) >= tellMost && repeated || len(w.failures) == maxKept {
			continue
		}
		w.failures, w.causes = append(w.failures, failureText(s, m, &one)), append(w.causes, symptom.Cause())
	}
}

// failureText describes a failure for a JUnit report.
func failureText(s Streams, m *mutantFlag, r *scenarios.Result) string {
	text := r.Line() + "\n  replay: " + s.forOthers(m.replay(r)) + "\n"
	if shrink := s.forOthers(m.shrink(r)); shrink != "" {
		text += "  shrink: " + shrink + "\n"
	}
	return text
}

// maxKept bounds the failures that keep stores for one scenario.
const maxKept = 100

// Print prints the table, names to the left and figures to the right.
func (t *Table) Print(s Streams) {
	columns := []scenarios.Verdict{scenarios.Pass, scenarios.Violation, scenarios.Inconclusive, scenarios.Error}
	if t.verdicts[knownFailure] > 0 {
		columns = append(columns, knownFailure)
	}
	header := PlainCells("scenario", "seeds")
	for _, v := range columns {
		header = append(header, Cell{Text: string(v)})
	}
	rows := [][]Cell{append(header, PlainCells("virtual time", "events", "commits")...)}
	unplayed := 0
	for _, r := range t.rows {
		if r.basic != nil && r.basic.Rule != nil {
			continue // it has a line of its own
		}
		if r.runs == 0 {
			unplayed++ // the sweep was interrupted
			continue
		}
		cells := PlainCells(r.name, fmt.Sprint(r.runs))
		for _, v := range columns {
			c := Cell{Text: fmt.Sprint(r.verdicts[v])}
			if r.verdicts[v] > 0 {
				c.color = verdictColor(v)
			}
			cells = append(cells, c)
		}
		commits := fmt.Sprint(r.commits)
		if r.commitsUnknown && r.commits == 0 {
			commits = "-"
		}
		totals := PlainCells(r.virtual.Round(time.Second).String(), fmt.Sprint(r.events), commits)
		rows = append(rows, append(cells, totals...))
	}
	PrintCells(s, rows)
	if unplayed > 0 {
		s.Sayf("%s of %d did not start\n", Count(uint64(unplayed), "scenario"), len(t.rows))
	}
}

// Cell is what stands in a column of a row, with the colour it has on a terminal, "" for none.
type Cell struct{ Text, color string }

// PlainCells returns cells without colour.
func PlainCells(texts ...string) []Cell {
	cells := make([]Cell, len(texts))
	for i, text := range texts {
		cells[i].Text = text
	}
	return cells
}

// PrintCells prints rows, the first column to the left and the others, which are figures, to the right.
func PrintCells(s Streams, rows [][]Cell) {
	var widest []int
	for _, row := range rows {
		for i, c := range row {
			if i == len(widest) {
				widest = append(widest, 0)
			}
			widest[i] = max(widest[i], utf8.RuneCountInString(c.Text))
		}
	}
	for _, row := range rows {
		line := ""
		for i, c := range row {
			blanks := strings.Repeat(" ", widest[i]-utf8.RuneCountInString(c.Text))
			if i == 0 {
				line += "  " + s.paint(c.color, c.Text) + blanks
			} else {
				line += "  " + blanks + s.paint(c.color, c.Text)
			}
		}
		s.Printf("%s\n", line)
	}
}

// endEarly records why the rows without runs will get none.
func (t *Table) endEarly(reason string) {
	for _, r := range t.rows {
		r.notRun = reason
	}
}

// virtual is the time that passed in all runs together.
func (t *Table) virtual() (sum time.Duration) {
	for _, r := range t.rows {
		sum += r.virtual
	}
	return sum
}

// ToTheLeft returns how to write the names of a column so that they stand to its left where figures stand to the right.
func ToTheLeft(names []string) func(string) string {
	widest := 0
	for _, n := range names {
		widest = max(widest, utf8.RuneCountInString(n))
	}
	return func(n string) string { return n + strings.Repeat(" ", widest-utf8.RuneCountInString(n)) }
}

// PrintUntold prints what the runs did not exercise or check.
func (t *Table) PrintUntold(s Streams) {
	for _, r := range t.rows {
		if !t.onlyCases() && (r.basic == nil || r.basic.Rule == nil) { // their lines say what matters
			r.unexercised.print(s, r.name)
		}
	}
	t.printLacks(s)
	if len(t.rules()) == 0 || s.listUnchecked != nil && *s.listUnchecked {
		printUnchecked(s, &t.unchecked)
	} else {
		printCaveats(s, &t.unchecked) // the lines of the rules say what was checked
	}
	printAssertions(s, &t.assertions)
}

// printAssertions lists the outcome of every assertion and workload command.
func printAssertions(s Streams, all *assertion.Summary) {
	for _, line := range all.Lines() {
		s.Printf("%s\n", line)
	}
}

// printUnchecked names the checks that were made if others were skipped, and counts the exemptions.
func printUnchecked(s Streams, checks *triage.SkippedChecks) {
	switch summary := checks.Summary(); {
	case summary == "":
	case s.listUnchecked != nil && *s.listUnchecked:
		s.Printf("%s\n%s\n", summary, indented(strings.Join(checks.Skipped(), "\n")))
	case s.listUnchecked != nil:
		s.Printf("%s (--unchecked lists them)\n", summary)
	default:
		s.Printf("%s\n", summary)
	}
	printCaveats(s, checks)
}

// printCaveats prints the warnings, and counts the exemptions.
func printCaveats(s Streams, checks *triage.SkippedChecks) {
	for _, line := range checks.Warnings() {
		s.Printf("%s\n", line)
	}
	if line := checks.Exemptions(); line != "" {
		s.Printf("%s\n", line)
	}
}
