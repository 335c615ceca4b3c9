package reference

import (
	"strings"

	"raftsim/internal/campaign/mutation/clause"
)

// Clauses lists the clauses of the paper's Figures 2 and 13, with the rules that test each.
func Clauses() Table {
	t := Table{
		Name: "clauses", Header: []string{"clause", "rules"},
		Title: "Clauses of the Raft paper's Figures 2 and 13, and the rules that test them.",
	}
	for _, c := range clause.All() {
		tested := strings.Join(c.Rules(), ", ")
		if c.Harmless != "" {
			tested = "none: " + c.Harmless
		}
		t.Rows = append(t.Rows, []string{c.String(), tested})
	}
	return t
}
