package assess

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/scenarios"
)

func TestOutcomeOfARule(t *testing.T) {
	const path = "rules/" + rule.OneVote
	// The rule requires the situations a and b.
	run := func(v scenarios.Verdict, reason string, seen ...string) scenarios.Result {
		e := rule.Evidence{Rule: rule.OneVote, Checkable: true, Reason: reason}
		e.Required = []rule.Requirement{{What: "a"}, {What: "b", Remedy: "remedy", Futile: reason == "futile"}}
		for _, what := range seen {
			e.Saw(what, 1)
		}
		return scenarios.Result{File: path, Verdict: v, ID: "x/y", Rules: []rule.Evidence{e}}
	}
	broken := violation(path, "durable-promises/two-votes")
	for _, c := range []struct {
		run           scenarios.Result
		outcome, text string
		moreSeeds     bool
	}{
		{run(scenarios.Pass, "", "a", "b"), rule.Held, "2 of 2 situations", false},
		{run(scenarios.Pass, "", "a", "b", rule.DiskStates, rule.CrashSites), rule.Held,
			"1 disk state at 1 file operation, in 2 of 2 situations", false},
		{run(scenarios.Pass, "", "a"), rule.Partly, "1 of 2 situations; no b", true},
		{run(scenarios.Pass, "futile", "a"), rule.Partly, "1 of 2 situations; no b", false},
		{run(scenarios.Error, "", "a"), rule.Partly, "1 of 2 situations; no b", true},
		{run(scenarios.Violation, "", "a"), rule.Partly, "1 of 2 situations; a run failed with x/y", true},
		{run(scenarios.Error, ""), rule.NotProvoked, "the run ended with an error", true},
		{run(scenarios.Violation, ""), rule.NotProvoked, "the run failed first with x/y", true},
		{run(scenarios.Violation, "reason"), rule.NotProvoked, "reason", true},
		{run(KnownFailure, ""), rule.NotProvoked, "a known failure came first", true},
		{run(KnownFailure, "reason"), rule.NotProvoked, "reason", true},
		{run(scenarios.Pass, ""), rule.NotProvoked, "", true},
		{broken, Failed, "1 run: " + broken.ID, false},
		{broken, Accepted, "1 run: " + broken.ID, false},
	} {
		a := assessmentOf(t)
		if c.outcome == Accepted {
			a.known = &triage.Known{Entries: []*triage.Entry{{Cause: triage.SymptomOf(&broken).Cause()}}}
		}
		a.Add(&c.run)
		row := a.Row(path)
		l := row.Line()
		require.Equal(t, c.outcome+": "+c.text, l.Outcome+": "+l.Text)
		require.Equal(t, c.moreSeeds, row.NeedsMoreSeeds(), c.text)
		require.Equal(t, c.outcome == rule.Partly || c.outcome == rule.NotProvoked, l.Remedy == "remedy", c.text)
	}
}

func TestOutcomeOfACase(t *testing.T) {
	const path = "cases/election"
	run := func(v scenarios.Verdict) scenarios.Result {
		return scenarios.Result{File: path, Verdict: v, ID: "x/y", Detail: "detail", Instance: "instance"}
	}
	missed, inAudit := run(scenarios.Pass), run(scenarios.Violation)
	missed.Obligations.Of(obligation.Case, "election").Miss("reason", "remedy")
	inAudit.AuditAt, inAudit.At = 1, 2
	for want, runs := range map[string][]scenarios.Result{
		"not run: interrupted; ":                        nil,
		"pass: 1 of 2 runs: instance; ":                 {missed, run(scenarios.Pass)},
		"not tested: reason; remedy":                    {missed},
		"FAIL: 1 of 2 runs: x/y; ":                      {run(scenarios.Error), run(scenarios.Violation)},
		"error: 1 of 1 run: detail; ":                   {run(scenarios.Error)},
		"error: 1 of 2 runs could not be run; ":         {run(scenarios.Error), inAudit},
		"inconclusive: 1 of 1 run: x/y; ":               {run(scenarios.Inconclusive)},
		"known: 1 of 1 run failed with a known cause; ": {run(KnownFailure)},
	} {
		row := assessmentOf(t, runs...).Row(path)
		l := row.Line()
		require.Equal(t, want, l.Outcome+": "+l.Text+"; "+l.Remedy)
		require.Equal(t, l.Outcome == NotTested, row.Untested() != "")
	}
}
