package sweep

import (
	"fmt"
	"strings"

	"raftsim/scenarios"
)

// Outcome summarizes the verdicts in one line.
func (c *Combination) Outcome() string {
	text := fmt.Sprintf("%d of %d runs passed (%s)", c.Verdicts[scenarios.Pass], c.Runs, c.Passed())
	if c.Unrecovered > 0 {
		text += fmt.Sprintf(", %d never recovered (> marks a lower bound)", c.Unrecovered)
	}
	if !c.Complete() {
		text += fmt.Sprintf(", interrupted with %d to go", c.Seeds.Len()-c.Runs)
	}
	return text
}

// Table returns a header and a row of statistics for each metric.
func (c *Combination) Table() [][]string {
	rows := [][]string{{"measurement", "mean", "median", "p99", "p99.9", "max", "worst seed"}}
	for _, d := range c.Distributions {
		row := []string{d.Metric.Name()}
		for _, v := range d.statistics() {
			row = append(row, d.Format(v))
		}
		rows = append(rows, append(row, fmt.Sprint(d.WorstSeed())))
	}
	return rows
}

// Overview returns a header and a row for each combination, with the main outage metric and the mean election count.
func (s *Sweep) Overview() [][]string {
	started := s.Started()
	metric := headline(started...)
	rows := [][]string{{
		s.keys(), "passed", "unrecovered", "elections",
		"mean " + metric.Name(), "median", "p99", "p99.9", "max",
	}}
	for _, c := range started {
		row := []string{s.Label(c), c.Passed(), fmt.Sprint(c.Unrecovered), "-", "-", "-", "-", "-", "-"}
		if d := c.Distribution(Elections); d != nil {
			row[3] = d.Format(d.Mean())
		}
		if d := c.Distribution(metric); d != nil {
			for i, v := range d.statistics() {
				row[4+i] = d.Format(v)
			}
		}
		rows = append(rows, row)
	}
	return rows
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
