package render

import (
	"fmt"
	"slices"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/explain/words"
	"raftsim/internal/util/phrase"
)

// This file presents the warnings about a subject's Raft: each in full, once per code, with a replay.

// withCommands returns the warnings of an assessment's account, with commands that also work on other machines.
func withCommands(s console.Streams, m *mutant.Flag, warnings []triage.Warning) []triage.Warning {
	warnings = slices.Clone(warnings)
	for i := range warnings {
		warnings[i].Replay = s.Portable(m.With(warnings[i].Replay))
	}
	return warnings
}

func campaignAccount(r *fuzz.Report) *triage.Account {
	all := &triage.Account{}
	for _, a := range fuzz.Accounts(r) {
		all.Merge(&a.Account)
	}
	all.Deviations = append(all.Deviations, fuzz.HarmWarnings(r, all.Harm)...)
	return all
}

// PrintWarnings prints the warnings that no entry accepts.
func PrintWarnings(s console.Streams, m *mutant.Flag, a *triage.Account) {
	printWarnings(s, withCommands(s, m, a.NewWarnings()))
}

func printWarnings(s console.Streams, warnings []triage.Warning) {
	for _, w := range warnings {
		PrintItem(s, "warning", words.Rounded(w.Detail))
		if w.Rule != "" {
			PrintItem(s, "", words.Sentence(w.Rule))
		}
		PrintCommand(s, "", s.Stored(w.Replay).String())
	}
}

// warningLines describes warnings for a JUnit report.
func warningLines(warnings []triage.Warning) (lines []string) {
	for _, w := range warnings {
		runs := phrase.Count(w.Runs, "run")
		lines = append(lines, fmt.Sprintf("warning in %s: %s: %s\n  replay: %s", runs, w.ID, w.Detail, w.Replay))
	}
	return lines
}

func countWarnings(a *triage.Account) int { return len(a.NewWarnings()) + len(a.Warned) }

// withWarnings returns the clause that follows a verdict, or "".
func withWarnings(count int) string {
	if count == 0 {
		return ""
	}
	return " with " + phrase.Count(count, "warning")
}
