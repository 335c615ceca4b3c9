package sweep

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"raftsim/internal/campaign/assess"
	"raftsim/scenarios"
)

// Outcome summarizes the verdicts in one line.
func (c *Combination) Outcome() string {
	text := fmt.Sprintf("%d of %d runs passed (%s)", c.Verdicts[scenarios.Pass], c.Runs, c.Passed())
	if known := c.Verdicts[assess.KnownFailure]; known > 0 {
		text += fmt.Sprintf(", %d failed with a known cause", known)
	}
	if c.Unrecovered > 0 {
		text += fmt.Sprintf(", %d never recovered (> marks a lower bound)", c.Unrecovered)
	}
	if c.LateStarts > 0 {
		text += fmt.Sprintf(", %d had no leader yet at %v (> marks a lower bound; add start: ready)",
			c.LateStarts, c.leaderDue)
	}
	if !c.Complete() {
		text += fmt.Sprintf(", interrupted with %d to go", c.Seeds.Len()-c.Runs)
	}
	return text
}

// unmeasured fills a cell without a value.
const unmeasured = "-"

// statisticTitles are in the order of [Distribution.statistics]. leastSamples has the runs that each needs: with
// fewer, a percentile would only repeat the maximum.
var (
	statisticTitles = []string{"mean", "median", "p99", "p99.9", "max"}
	leastSamples    = []int{1, 1, 100, 1000, 1}
)

// cells formats the statistics that the runs support. d may be nil.
func (d *Distribution) cells() []string {
	cells := slices.Repeat([]string{unmeasured}, len(statisticTitles))
	if d == nil {
		return cells
	}
	for i, v := range d.statistics() {
		if len(d.samples) >= leastSamples[i] {
			cells[i] = d.Format(v)
		}
	}
	return cells
}

// withoutEmptyColumns removes the columns that have no value below the header.
func withoutEmptyColumns(rows [][]string) [][]string {
	for column := len(rows[0]) - 1; column > 0; column-- {
		if slices.ContainsFunc(rows[1:], func(row []string) bool { return row[column] != unmeasured }) {
			continue
		}
		for i := range rows {
			rows[i] = slices.Delete(rows[i], column, column+1)
		}
	}
	return rows
}

// splitTable divides the columns of a table among as many tables as it takes to stay within a width. Each starts with
// the same fixed columns, and has at least one more if there are any.
func splitTable(rows [][]string, fixed, width int) (tables [][][]string) {
	widthOf := func(from, to int) (sum int) {
		for column := from; column < to; column++ {
			widest := 0
			for _, row := range rows {
				widest = max(widest, utf8.RuneCountInString(row[column]))
			}
			sum += widest + 2 // the space before it
		}
		return sum
	}
	columns := len(rows[0])
	for from := fixed; from < columns || tables == nil; {
		to := min(from+1, columns)
		for to < columns && widthOf(0, fixed)+widthOf(from, to+1) <= width {
			to++
		}
		var table [][]string
		for _, row := range rows {
			table = append(table, slices.Concat(row[:fixed], row[from:to]))
		}
		tables, from = append(tables, table), to
	}
	return tables
}

// Table returns a header and a row of statistics for each metric.
func (c *Combination) Table() [][]string {
	rows := [][]string{
		slices.Concat([]string{"measurement"}, statisticTitles, []string{"worst seed", "difference", "95% interval"}),
	}
	for _, d := range c.Distributions {
		rows = append(rows, slices.Concat(
			[]string{d.Metric.Name()}, d.cells(), []string{fmt.Sprint(d.WorstSeed())}, d.differenceCells()))
	}
	return withoutEmptyColumns(rows)
}

// Overview returns a header and a row for each combination: the mean election count, the main outage metric, and the
// downtime that clients have seen. The wait for the first leader follows if it is the longest of some combination.
func (s *Sweep) Overview() [][]string {
	started := s.Started()
	metric := headline(started...)
	rows := [][]string{slices.Concat(
		[]string{s.keys(), "passed", "unrecovered", "elections", "mean " + metric.Name()}, statisticTitles[1:],
		[]string{"mean downtime", "max", "mean first_leader"},
	)}
	showsStart := metric != FirstLeader && slices.ContainsFunc(started, (*Combination).startsSlowly)
	for _, c := range started {
		downtime, start := []string{unmeasured}, unmeasured
		if showsStart {
			start = c.Distribution(FirstLeader).cells()[0]
		}
		if metric != Downtime {
			downtime = c.Distribution(Downtime).cells()
		}
		rows = append(rows, slices.Concat(
			[]string{s.Label(c), c.Passed(), fmt.Sprint(c.Unrecovered), c.Distribution(Elections).cells()[0]},
			c.Distribution(metric).cells(), []string{downtime[0], downtime[len(downtime)-1], start},
		))
	}
	return withoutEmptyColumns(rows)
}

// keys names the values in a [Sweep.Label].
func (s *Sweep) keys() string {
	var keys []string
	for _, a := range s.Axes {
		for _, key := range a.Keys {
			keys = append(keys, shortKey(key))
		}
	}
	return strings.Join(keys, ", ")
}

// shortKey returns the last element of a key's path.
func shortKey(key string) string { return key[strings.LastIndexByte(key, '.')+1:] }
