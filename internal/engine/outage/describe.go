package outage

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/timers"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// mostElections bounds the elections that [Outage.Steps] lists one by one.
const mostElections = 8

// Step is one line in the account of an outage.
type Step struct {
	At   time.Duration
	Text string
}

// Notable returns the outages that a campaign may have cited: the longest, and the worst for each test. r may be nil.
func (r *Report) Notable() []*Outage {
	if r.Longest() == nil {
		return nil
	}
	notable, trials := []*Outage{r.Longest()}, r.Trials()
	for _, test := range Tests() {
		var worst *Outage
		for _, t := range trials {
			if t.Test == test && t.Failed && (worst == nil || t.Outage.Severity() > worst.Severity()) {
				worst = t.Outage
			}
		}
		if worst != nil && !slices.Contains(notable, worst) {
			notable = append(notable, worst)
		}
	}
	return notable
}

// String describes the outage in a clause.
func (o *Outage) String() string {
	return fmt.Sprintf("a healthy quorum had no leader for %v from t=%d.%03ds (election timeout %v..%v)",
		o.Length.Round(time.Millisecond), o.Start/time.Second, o.Start.Milliseconds()%1000,
		o.Timing.ElectionMin, o.Timing.ElectionMax)
}

// Steps says how the outage began, what became of each election, and how it ended.
func (o *Outage) Steps() []Step {
	steps := []Step{{o.Start, o.beginning()}}
	for _, c := range o.PreVotes {
		steps = append(steps, Step{c.At, fmt.Sprintf("%v begins to ask for pre-votes%s", c.Node, o.handicap(c.Node))})
	}
	for i, e := range o.Elections {
		switch rest := len(o.Elections) - 1 - i; {
		case i < mostElections || rest == 0:
			steps = append(steps, Step{e.Campaigns[0].At, o.describe(e, i < len(o.decided()))})
		case i == mostElections:
			steps = append(steps, Step{e.Campaigns[0].At, fmt.Sprintf("further terms without a winner: %d", rest)})
		}
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	return append(steps, Step{o.Start + o.Length, o.ending()})
}

func (o *Outage) beginning() string {
	nodes, former := failure.List(o.Nodes), fmt.Sprintf("%v, leader of term %d,", o.Former.Node, o.Former.Term)
	switch o.Cause {
	case Crashed:
		return fmt.Sprintf("%s goes down, which leaves %s", former, nodes)
	case Unreachable:
		return fmt.Sprintf("%s is paused or cut off, which leaves %s", former, nodes)
	case Deposed:
		return fmt.Sprintf("%s loses its role or its followers, with no fault among %s", former, nodes)
	}
	return "there is no leader, and no fault is left among " + nodes
}

func (o *Outage) describe(e Election, decided bool) string {
	first := e.Campaigns[0]
	text := fmt.Sprintf("%v campaigns for term %d%s", first.Node, e.Term, o.handicap(first.Node))
	for _, c := range e.Campaigns[1:] {
		text += fmt.Sprintf(", %v %v later%s", c.Node, timers.Rounded(c.At-first.At), o.handicap(c.Node))
	}
	switch {
	case !decided || e.Term == o.Successor.Term:
		return text
	case o.tied(e):
		return text + ": a split vote"
	}
	return text + "; no leader emerges"
}

func (o *Outage) handicap(id raftdef.NodeID) string {
	if slices.Contains(o.Behind, id) {
		return " with an outdated log"
	}
	return ""
}

func (o *Outage) ending() string {
	switch {
	case o.Successor.Node != raftdef.None:
		return fmt.Sprintf("%v leads term %d", o.Successor.Node, o.Successor.Term)
	case len(o.Elections) == 0:
		return "no election has begun by the next fault or the end of the timeline"
	}
	return "there is still no leader at the next fault or the end of the timeline"
}
