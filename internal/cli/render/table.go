// Package render presents results as text, JSON, JUnit and HTML. A [Runner] observes `raftsim run`, a [Fuzzer] observes
// `raftsim fuzz`, and [Failures] groups the failed runs of both. It repeats a failed run only to describe it.
package render

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/model/assertion"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// Table renders an assessment, with notes on what its runs did not exercise or check.
type Table struct {
	*assess.Assessment
	notes   map[*assess.Row]*rowNotes
	visible visibleStates
	// remembered is set if later commands can refer to this result.
	remembered bool
	// unread is the gap of a default run that has checked no read, or nil.
	unread *obligation.Obligation
	// ruleCount is set for a default run.
	ruleCount assess.RuleCount
}

type rowNotes struct {
	// failures holds the texts for the JUnit report, and causes the cause of each.
	failures []string
	causes   []triage.Cause
}

// tellMost is how many failures of one file are printed; more of them say little.
const tellMost = 5

// NewTable returns an empty table for the files.
func NewTable(files []scenarios.File) *Table {
	return tableOf(assess.New(assess.TestsOf(files...), nil))
}

func tableOf(a *assess.Assessment) *Table {
	return &Table{Assessment: a, notes: map[*assess.Row]*rowNotes{}}
}

func (t *Table) notesOf(r *assess.Row) *rowNotes {
	if t.notes[r] == nil {
		t.notes[r] = &rowNotes{}
	}
	return t.notes[r]
}

// Add counts a run.
func (t *Table) Add(r *scenarios.Result) { t.visible.add(t.Assessment.Add(r)) }

// keep stores a scenario's first new failures for the JUnit report. A cause that is not stored yet always is.
func (t *Table) keep(s console.Streams, r *scenarios.Result, m *mutant.Flag, known *triage.Known) {
	row := t.Row(r.File)
	w := t.notesOf(row)
	for _, one := range triage.Failures(r) {
		if row.Case != nil && t.OnlyCases() && assess.InAudit(&one) {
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
func failureText(s console.Streams, m *mutant.Flag, r *scenarios.Result) string {
	text := r.Line() + "\n  replay: " + s.ForOthers(m.Replay(r)) + "\n"
	if shrink := s.ForOthers(m.Shrink(r)); shrink != "" {
		text += "  shrink: " + shrink + "\n"
	}
	return text
}

// maxKept bounds the failures that keep stores for one scenario.
const maxKept = 100

// Print prints the table, names to the left and figures to the right.
func (t *Table) Print(s console.Streams) {
	columns := []scenarios.Verdict{scenarios.Pass, scenarios.Violation, scenarios.Inconclusive, scenarios.Error}
	if t.Verdicts[assess.KnownFailure] > 0 {
		columns = append(columns, assess.KnownFailure)
	}
	header := plainCells("scenario", "seeds")
	for _, v := range columns {
		header = append(header, cell{Text: string(v)})
	}
	rows := [][]cell{append(header, plainCells("virtual time", "events", "commits")...)}
	unplayed := 0
	for _, r := range t.Rows {
		if r.IsRule() {
			continue // it has a line of its own
		}
		if r.Runs == 0 {
			unplayed++ // the sweep was interrupted
			continue
		}
		cells := plainCells(r.Name, fmt.Sprint(r.Runs))
		for _, v := range columns {
			c := cell{Text: fmt.Sprint(r.Verdicts[v])}
			if r.Verdicts[v] > 0 {
				c.color = console.VerdictColor(v)
			}
			cells = append(cells, c)
		}
		commits := fmt.Sprint(r.Commits)
		if r.CommitsUnknown && r.Commits == 0 {
			commits = "-"
		}
		totals := plainCells(r.Virtual.Round(time.Second).String(), fmt.Sprint(r.Events), commits)
		rows = append(rows, append(cells, totals...))
	}
	printCells(s, rows)
	if unplayed > 0 {
		s.Sayf("%s of %d did not start\n", phrase.Count(unplayed, "scenario"), len(t.Rows))
	}
}

// cell is what stands in a column of a row, with the colour it has on a terminal, "" for none.
type cell struct{ Text, color string }

// plainCells returns cells without colour.
func plainCells(texts ...string) []cell {
	cells := make([]cell, len(texts))
	for i, text := range texts {
		cells[i].Text = text
	}
	return cells
}

// printCells prints rows, the first column to the left and the others, which are figures, to the right.
func printCells(s console.Streams, rows [][]cell) {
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
				line += "  " + s.Paint(c.color, c.Text) + blanks
			} else {
				line += "  " + blanks + s.Paint(c.color, c.Text)
			}
		}
		s.Printf("%s\n", line)
	}
}

// ToTheLeft returns how to write the names of a column so that they stand to its left where figures stand to the right.
func ToTheLeft(names []string) func(string) string {
	widest := 0
	for _, n := range names {
		widest = max(widest, utf8.RuneCountInString(n))
	}
	return func(n string) string { return n + strings.Repeat(" ", widest-utf8.RuneCountInString(n)) }
}

// PrintUntold prints the obligations that the runs have not shown, the exemptions and the assertions.
func (t *Table) PrintUntold(s console.Streams) { t.printDetailedGaps(s, t.ScenarioGaps()) }

// printAssertions lists the outcome of every assertion and workload command.
func printAssertions(s console.Streams, all *assertion.Summary) {
	for _, line := range all.Lines() {
		s.Printf("%s\n", line)
	}
}

// PrintRows prints a table without color; see [printCells].
func PrintRows(s console.Streams, rows [][]string) {
	cells := make([][]cell, len(rows))
	for i, row := range rows {
		cells[i] = plainCells(row...)
	}
	printCells(s, cells)
}
