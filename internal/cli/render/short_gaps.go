package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/failure"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
)

// maxGaps and maxLimits bound the gaps and the exemptions that a short result describes. It names or counts the rest.
const maxGaps, maxLimits = 4, 3

// gapLine stands for the gaps with the same reason and step.
type gapLine struct {
	triage.Brief
	names []string
}

func mergeGaps(gaps triage.Gaps) (lines []gapLine) {
	for _, g := range gaps {
		b := g.Brief
		i := slices.IndexFunc(lines, func(l gapLine) bool {
			return l.Why == b.Why && l.Remedy == b.Remedy && l.Command == b.Command
		})
		if i < 0 {
			lines = append(lines, gapLine{b, []string{b.What}})
		} else {
			lines[i].names, lines[i].Part = lists.AppendNew(lines[i].names, b.What), ""
		}
	}
	return lines
}

// PrintGaps prints the gaps of a short result, except those that d requires, which have lines of their own. flag is
// the command's flag that lists all gaps.
func PrintGaps(s console.Streams, m *mutant.Flag, gaps triage.Gaps, d obligation.Decision, flag string) {
	gaps = gaps.For(s.Subject.Capabilities()).In(triage.ShortView)
	outage := func(g triage.Gap) bool { return g.Name == noeffect.WorkingCluster } // it causes the other gaps
	gaps = append(gaps.Where(outage), slices.DeleteFunc(slices.Clone(gaps), outage)...)
	lines := mergeGaps(gaps.Where(func(g triage.Gap) bool {
		required := d.Outcome == obligation.Inconclusive && g.Reason != "" &&
			d.Unmet.Has(func(o obligation.Obligation) bool { return o.Reason == g.Reason })
		return g.Kind != triage.ExemptionGap && g.Kind != triage.MeasurementGap && !required
	}))
	var rest []string
	for i, line := range lines {
		if line.Remedy == assess.ListChecks && s.Unchecked == nil {
			line.Remedy = flag + " has more"
		}
		if i < maxGaps || len(lines) == maxGaps+1 {
			line.print(s, m)
		} else {
			rest = append(rest, line.names...)
		}
	}
	if rest != nil {
		PrintItem(s, "not tested", namesInALine(rest)+" ("+flag+" has more)")
	}
	measured := gaps.Of(triage.MeasurementGap)
	for _, g := range measured[:min(len(measured), maxGaps)] {
		PrintItem(s, "measured", g.Reason)
	}
	if more := len(measured) - maxGaps; more > 0 {
		PrintItem(s, "", fmt.Sprintf("and %d more of the built-in Raft's figures (%s lists them)", more, flag))
	}
	printLimits(s, gaps.Of(triage.ExemptionGap))
}

// namesInALine lists at least two names, and as many as fit a line. It counts the others.
func namesInALine(names []string) string {
	text := phrase.And(names)
	for n := min(len(names)-1, maxNamed); n > 1 && phrase.ColumnsOf(text) > console.ScreenColumns-labelColumns; n-- {
		text = phrase.First(names, n)
	}
	return text
}

func (g gapLine) print(s console.Streams, m *mutant.Flag) {
	label, text := "not tested", namesInALine(g.names)
	if g.What == noeffect.WorkingCluster {
		label, text = outageLabel, g.Why
	} else if why := cmp.Or(g.Why, g.Part); why != "" {
		text += ": " + why
	}
	remedy := s.InProse(g.Remedy)
	step := cmp.Or(remedy, s.ForUser(g.Command))
	if g.Command.Verb == "run" {
		step = "try more seeds: " + s.ForUser(m.With(g.Command))
	}
	if both := text + " (" + step + ")"; step != "" && !strings.Contains(step, "\n") &&
		phrase.ColumnsOf(both) <= console.ScreenColumns-labelColumns {
		text, step = both, ""
	}
	PrintItem(s, label, text)
	if step != "" && remedy != "" {
		printWithBlock(s, "", remedy)
	} else if step != "" {
		PrintCommand(s, "", step)
	}
}

// printLimits names each exemption. It describes those with a remedy, the most frequent, and a few that may hide a bug
// in any run: guesses about the subject, and exemptions that every run has had.
func printLimits(s console.Streams, exemptions triage.Gaps) {
	slices.SortStableFunc(exemptions, func(a, b triage.Gap) int { return cmp.Compare(b.Missed, a.Missed) })
	var described, named []string
	for i, g := range exemptions {
		guess := slices.ContainsFunc(failure.Exemptions(), func(c failure.Caveat) bool { return c.Name == g.Name })
		isFrequent := i == 0 || len(exemptions) == 2
		mayHideBug := guess || g.Missed == g.Runs
		hasRoom := len(described) < maxLimits
		notable := isFrequent || mayHideBug
		if g.Remedy != "" || (hasRoom && notable) {
			described = append(described, g.String())
		} else {
			named = append(named, fmt.Sprintf("%s in %d", g.Name, g.Missed))
		}
	}
	if named != nil {
		described = append(described, "also "+phrase.And(named)+s.InProse(" (see raftsim docs NAME)"))
	}
	label := "limits"
	for _, text := range described {
		PrintItem(s, label, text)
		label = ""
	}
}
