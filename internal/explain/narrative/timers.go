package narrative

import (
	"slices"

	"raftsim/internal/engine/timers"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// wrongTimer explains a timer that has fired at the wrong time, by the events that the monitor has cited. The last of
// them is the one whose handler should, or should not, have restarted the timer.
func wrongTimer(f *finder, v *Violation) Diagnosis {
	d := Diagnosis{Name: "timer", Node: v.Fields.Node, Evidence: slices.Clone(v.Fields.Events)}
	if i := f.Place(v.Event); i >= 0 {
		v.at = i
	}
	for k, id := range v.Fields.Events {
		i := f.Place(id)
		if k == 0 && i >= 0 && f.Events[i].At == v.Fields.From {
			f.note(i, "the time is counted from here")
		}
		d.Damage = f.moment(i)
	}
	f.accused(d.Node, v.at, nil)
	if f.Events[v.at].Node == d.Node {
		f.follow(v.at, itself)
	} else { // a timer that does not fire has no event of its own
		f.add(v.at, itself)
	}
	if passed := timers.Rounded(v.At - v.Fields.From); v.Fields.From > 0 {
		text := passed.String() + " have passed"
		if passed != v.Fields.Duration {
			text += ", of which " + v.Fields.Duration.String() + " count toward the timer"
		}
		f.note(v.at, text)
	}
	return d
}

// timerLines describes the latest runs of the timers that matter to a failure: those of the accused node, or the last
// of each node if there is no leader.
func timerLines(q query, v *Violation) (lines []string) {
	left := map[raftdef.NodeID]int{}
	switch {
	case v.about(failure.Timers):
		left[v.Fields.Node] = 3
	case v.laggard() != raftdef.None:
	case v.Fields.Stall == failure.StallNoCampaign || v.Fields.Stall == failure.StallNoWinner ||
		v.Fields.Stall == failure.StallUnstable:
		for i := range q.Nodes {
			left[q.Nodes[i].ID] = 1
		}
	}
	for _, s := range slices.Backward(recording.Timers(q.Run)) {
		awaited := v.Fields.Stall == failure.StallNoCampaign || v.Fields.Stall != "" && s.Start.Cause == timers.Booted
		unremarkable := s.Routine() || s.Ending == timers.Running && s.End <= s.Latest && !awaited
		// A timer that was replaced in time says nothing about a long stall.
		replaced := s.Ending == timers.Restarted || s.Ending == timers.Stopped
		unremarkable = unremarkable || v.Fields.Stall != "" && !v.hasDeadline() && replaced && s.End <= s.Latest
		if left[s.Node] > 0 && s.Start.At < v.At && !unremarkable {
			left[s.Node]--
			lines = append(lines, s.String())
		}
	}
	slices.Reverse(lines)
	return lines
}

// AddDeviation adds a wrong timer that has preceded the failure. If it is certain, and elections have failed, its rule
// replaces the advice that assumes working timers. The run does not show that it is the cause.
func AddDeviation(x *Explanation, k *failure.Kind, f failure.Fields, certain bool) {
	x.timers = append(x.timers, "at "+words.Duration(f.To)+", "+k.Message(f)+" ("+k.Code+")")
	if certain && !x.namesTimer && slices.Contains(electionDelays, x.Cause) {
		x.namesTimer = true
		x.Summary += "; earlier, " + k.Message(f)
		if x.Rule == "" || slices.Contains(x.Diagnosis.Statements, words.Random) {
			x.Rule = words.Sentence(k.Rule)
		}
	}
}
