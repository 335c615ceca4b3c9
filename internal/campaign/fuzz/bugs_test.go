package fuzz

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
)

func TestGroupsOfOneBugAreCombined(t *testing.T) {
	var r Report
	add := func(k *failure.Kind, events uint64, losses verdict.LossTest, files ...string) {
		r.Add(&Failure{
			Verdict: "violation", Property: k.Check, Code: k.Code, Events: events, Losses: losses, LostFiles: files,
		})
	}
	add(failure.WrongRead, 1, verdict.LossesNeeded, "/log")
	require.Empty(t, r.Bugs()[0].Rule, "a change of timing may have removed the failure")
	add(failure.TermLost, 3, verdict.LossesNeeded, "/term")
	add(failure.AckLost, 2, "", "/untested")
	add(failure.TwoVotes, 4, "")
	add(failure.TwoLeaders, 5, "")
	add(failure.ProcessExit, 6, verdict.LossesNeeded, "/other")
	add(failure.ProcessExit, 7, verdict.LossesIrrelevant, "/other")
	add(failure.Panic, 8, "", "/log")
	add(failure.Lookup("progress", "no-winner"), 9, verdict.LossesNeeded, "/unrelated")
	add(failure.DigestsNeverAgree, 10, verdict.LossesNeeded, "/unrelated")

	var got []string
	for _, b := range r.Bugs() {
		text := fmt.Sprint(b.Count, b.LostFiles)
		for _, g := range b.Groups {
			text += " " + g.Code
		}
		got = append(got, text)
	}
	require.ElementsMatch(t, []string{
		"1 [] no-winner", "1 [] lasting-difference",
		"3 [/log /term] ack-lost term-lost wrong-read", "2 [] two-votes two-leaders", "1 [] panic", "2 [] process-exit",
	}, got)
	require.Equal(t, failure.RuleDurable, r.Bugs()[0].Rule)
}
