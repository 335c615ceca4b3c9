package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/explain/words"
	injection "raftsim/internal/fault"
)

// RuleCheckUnderLock is the rule of a thread that acts on what it had read before a stall.
const RuleCheckUnderLock = "in Raft, a node checks its term, role and log in the same critical section in which it " +
	"acts on them, because they can change while a thread waits"

// addThreadStall shows a thread stall among the steps. If the failure directly follows the stall, it also replaces the
// rule and the accused step: the other causes assume that a node handles each message atomically.
func addThreadStall(f *finder, v *Violation, d Diagnosis) Diagnosis {
	s := f.Stall
	if s == nil || uint64(s.Event) > f.Events[v.at].ID {
		return d
	}
	began := f.Place(uint64(s.Event))
	f.add(began, fault)
	f.note(began, fmt.Sprintf("a thread of %v stalls for %s %s", s.Node, words.Duration(s.Length), stallSite(s)))
	resumed := f.diagnose(v, []proposer{{"thread-resumed", nil, resumedThread}})
	if resumed.Text == "" {
		return d
	}
	if d.Text != "" {
		resumed.Text = d.Text + "; " + resumed.Text
	}
	resumed.Headline, resumed.Evidence = d.Headline, slices.Concat(d.Evidence, resumed.Evidence)
	return resumed
}

// resumedThread states that a node of the failure has changed its term during a stall, and that the failure came
// between the end of the stall and the next fault or request.
func resumedThread(f *finder, v *Violation) Diagnosis {
	s, at := f.Stall, f.Events[v.at].At
	began := f.Place(uint64(s.Event))
	if began < 0 || at < s.End || at >= s.QuietUntil || !slices.Contains(v.Nodes, s.Node) ||
		slices.Contains(lasting, v.Property) || f.lastBoot(s.Node, began, v.at) >= 0 {
		return Diagnosis{}
	}
	ended := slices.IndexFunc(f.Events[:v.at+1], func(e event) bool { return e.Node == s.Node && e.At >= s.End })
	if ended <= began {
		return Diagnosis{}
	}
	was, is := f.Nodes[s.Node-1].At(began).Term, f.Nodes[s.Node-1].At(ended-1).Term
	if was >= is {
		return Diagnosis{}
	}
	f.claim(some{from: s.Node, term: is, since: began, until: ended})
	f.add(began, itself)
	f.add(ended, itself)
	f.note(ended, "the thread continues")
	d := because("a thread of %v had just continued after a stall %s, during which %[1]v had moved on to term %[3]d",
		s.Node, stallSite(s), is)
	d.Rule, d.Node, d.Damage = RuleCheckUnderLock, s.Node, f.moment(ended)
	return d
}

func stallSite(s *observe.Stall) string {
	return injection.Stall{Path: s.Path, Function: s.Function, Window: s.Window}.String()
}
