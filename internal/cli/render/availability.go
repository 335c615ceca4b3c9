package render

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/availability"
	"raftsim/internal/util/phrase"
)

// maxAvailable bounds the scenarios whose availability a short result has.
const maxAvailable = 5

// PrintAvailability prints a summary, which may be nil or empty, on at most two lines. name may be "".
func PrintAvailability(s console.Streams, name string, summary *availability.Summary) {
	if summary == nil || summary.Runs == 0 {
		return
	}
	clauses := summary.Clauses()
	if name != "" {
		clauses[0] = name + ": " + clauses[0]
	}
	const columns = console.ScreenColumns - labelColumns
	width := func(clauses []string) int { return console.ColumnsOf(strings.Join(clauses, "; ")) }
	n := len(clauses)
	for n > 1 && width(clauses[:n]) > columns {
		n--
	}
	first, second := strings.Join(clauses[:n], "; "), strings.Join(clauses[n:], "; ")
	if width(clauses[n:]) > columns { // the first line has to take a part of a clause
		lines := console.BreakLine(first+"; "+second, columns)
		first, second = lines[0], strings.Join(lines[1:], " ")
	}
	PrintCommand(s, "available", first)
	if second != "" {
		PrintCommand(s, "", second)
	}
}

// printAvailability prints the availability of the written scenarios that the user has chosen. If there are more than
// most, it prints the user's own files that were least available.
func (r *Runner) printAvailability(s console.Streams, most int) {
	rows := slices.DeleteFunc(slices.Clone(r.table.Rows), func(row *assess.Row) bool {
		return r.campaign.Default || row.Account.Generated || row.Account.Availability.Runs == 0
	})
	if len(rows) > most {
		rows = slices.DeleteFunc(rows, func(row *assess.Row) bool { return row.Account.BuiltIn })
		slices.SortStableFunc(rows, func(a, b *assess.Row) int {
			return cmp.Compare(a.Account.Availability.Lowest(), b.Account.Availability.Lowest())
		})
	}
	for _, row := range rows[:min(len(rows), most)] {
		name := row.Name
		if len(r.table.Rows) == 1 {
			name = ""
		}
		PrintAvailability(s, name, &row.Account.Availability)
	}
	if len(rows) > most {
		PrintItem(s, "", "--details has "+phrase.Count(len(rows)-most, "more scenario"))
	}
}
