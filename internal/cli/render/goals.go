package render

import (
	"slices"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/cli/sweep"
	"raftsim/internal/model/script"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file prints what the runs of a scenario have met or missed together.

// shortfallText describes a shortfall, with the commands for a run that has missed a goal.
func shortfallText(s console.Streams, m *mutant.Flag, short *assess.Shortfall) string {
	if short.Example == nil {
		return short.Line
	}
	return short.Line + "\n  replay: " + s.ForUser(m.Replay(short.Example)) +
		"\n  shrink: " + s.ForUser(m.Shrink(short.Example))
}

// shortfallClause completes the verdict of a command whose only failures are shortfalls.
func shortfallClause(t *Table) string {
	states := len(t.Unreached())
	var clauses []string
	if states > 0 {
		clauses = append(clauses, phrase.Count(states, "expected state")+" never occurred")
	}
	if goals := len(t.Shortfalls()) - states; goals > 0 {
		clauses = append(clauses, "too many seeds missed "+phrase.Count(goals, "goal"))
	}
	return ": " + phrase.And(clauses)
}

// PrintMetGoals prints the count of each goal that its share of the seeds has met.
func (t *Table) PrintMetGoals(s console.Streams) {
	for _, row := range t.Rows {
		for _, line := range row.MetGoals() {
			PrintItem(s, "met", line)
		}
	}
}

// missedShares returns the goals that a run has missed without failing.
func missedShares(s console.Streams, file scenarios.File, r *scenarios.Result) []scenarios.Goal {
	goals := file.Shares(s.Subject)
	for i := range goals {
		goals[i].Add(r)
	}
	return slices.DeleteFunc(goals, func(g scenarios.Goal) bool { return g.Missed == 0 })
}

// PrintMissedShares names the goals that a run has missed without failing, and the command that explains each miss.
func PrintMissedShares(s console.Streams, m *mutant.Flag, file scenarios.File, r *scenarios.Result) {
	for _, g := range missedShares(s, file, r) {
		PrintItem(s, "missed", triage.CitedGoal(&g, "")+"; a miss fails no run")
		PrintCommand(s, "explain", s.ForUser(m.Replay(triage.MissedRun(&g))))
	}
}

// goalRecord is the outcome of an expectation with `seeds`.
type goalRecord struct {
	File    string                `json:"file"`
	Line    int                   `json:"line,omitempty"`
	Goal    string                `json:"goal"`
	Outcome scenarios.GoalOutcome `json:"outcome"`
	Close   bool                  `json:"close"`
	// Seeds are those that have run. Examined of them had something to measure.
	Seeds    string `json:"seeds"`
	Examined uint64 `json:"examined"`
	Missed   uint64 `json:"missed"`
	Allowed  uint64 `json:"allowed"`
	// Undecided of the examined runs have only a lower bound.
	Undecided uint64 `json:"undecided,omitempty"`
	// Figure is set for a pooled limit, in seconds.
	Figure *float64 `json:"figure,omitempty"`
	Replay string   `json:"replay,omitempty"`
}

func goalRecords(s console.Streams, m *mutant.Flag, row *assess.Row) (records []goalRecord) {
	for _, outcome := range []scenarios.GoalOutcome{scenarios.GoalMissed, scenarios.GoalUndecided, scenarios.GoalMet} {
		for _, g := range row.Goals(outcome) {
			record := goalRecord{
				File: g.File.Path, Goal: g.String(), Outcome: outcome, Close: triage.IsClose(g),
				Seeds: row.Seeds.String(), Examined: g.Examined, Missed: g.Missed, Allowed: g.Allowed(),
				Undecided: g.Undecided,
			}
			if g.Seeds == script.Pooled {
				figure, _ := g.Pooled()
				record.Figure = sweep.FigureOf(g.Goal, figure)
			}
			_, record.Line = triage.GoalLine(g)
			if g.Missed > 0 {
				record.Replay = s.ForOthers(m.Replay(triage.MissedRun(g)))
			}
			records = append(records, record)
		}
	}
	return records
}

// readingRecord is one run's result for one limit of an expectation.
type readingRecord struct {
	Goal   string `json:"goal"`
	Missed bool   `json:"missed"`
	// Figure is in seconds if it is a time, and absent if the goal has none.
	Figure     *float64 `json:"figure,omitempty"`
	LowerBound bool     `json:"lower_bound,omitempty"`
}

func readingRecords(s console.Streams, file scenarios.File, r *scenarios.Result) (records []readingRecord) {
	for _, g := range file.Goals(s.Subject) {
		if one, examined := g.Add(r); examined {
			records = append(records, readingRecord{g.String(), one.Missed, sweep.FigureOf(g.Goal, one), one.LowerBound})
		}
	}
	return records
}
