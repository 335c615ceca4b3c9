package faultmodel

import "raftsim/internal/model/script"

// PortableCounts fits a built-in scenario to a server, or a program without sessions. Expected numbers of commits, RPCs
// and bytes assume that clients retry writes, that each leader adds exactly one entry, and that heartbeats follow the
// scenario. They are restricted to the built-in Raft, so that the run reports them as not checked. The expectations
// that nothing commits, or that something does, still apply.
func PortableCounts(s *script.Scenario) *script.Scenario { return restrictCounts(s, true) }

// WithoutBudgets restricts only the numbers of RPCs and bytes. A correct core may send more than the built-in Raft.
func WithoutBudgets(s *script.Scenario) *script.Scenario { return restrictCounts(s, false) }

func restrictCounts(s *script.Scenario, commits bool) *script.Scenario {
	fitted := *s
	fitted.Expect = nil
	for _, e := range s.Expect {
		counts, ok := e.Want.(script.Counts)
		if !ok || e.Subject != "" {
			fitted.Expect = append(fitted.Expect, e)
			continue
		}
		add := func(comparisons script.Comparisons, subject string) {
			if len(comparisons) > 0 {
				counts.Comparisons = comparisons
				fitted.Expect = append(fitted.Expect, script.Expectation{Position: e.Position, Want: counts, Subject: subject})
			}
		}
		portable, specific := splitCounts(counts.Comparisons, commits, s.Clients.Count > 0 && s.Clients.Every > 0)
		add(portable, "")
		add(specific, "raftsim")
	}
	return &fitted
}

func splitCounts(all script.Comparisons, commits, steadyLoad bool) (portable, specific script.Comparisons) {
	someCommits := script.Comparison{Metric: script.Commits, Op: script.GreaterEqual, Value: 1}
	for _, c := range all {
		switch {
		case c.Metric == script.RPCs, c.Metric == script.Bytes:
			specific = append(specific, c)
		case !commits, c.Metric != script.Commits, c.Value == 0, c == someCommits:
			portable = append(portable, c)
		default:
			specific = append(specific, c)
			if steadyLoad && !c.Holds(0) {
				portable = append(portable, someCommits)
			}
		}
	}
	return portable, specific
}
