package fuzz

import (
	"strings"
	"sync"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// addHarm adds the activities and the outages of a timeout schedule to the results file.
func (c *Campaign) addHarm(p *Played) {
	report, a := verdict.Outages(&p.Result), c.Log.account
	if c.Options.Strategy != Timeouts || report == nil {
		return
	}
	if a.Harm == nil {
		a.Harm = &triage.Harm{Period: generate.TurnPeriod(c.Options.Run.Subject)}
	}
	h := a.Harm
	h.HostDraws = h.HostDraws || report.HostDraws
	h.Expired.Add(report.Expired)
	for _, label := range report.Activities {
		h.AddActivity(strings.TrimRight(label, "-0123456789"))
	}
	for i := range p.Result.Rules {
		if e := &p.Result.Rules[i]; e.Total() > 0 || p.Result.Verdict == scenarios.Violation {
			h.AddActivity(generate.RuleActivity(e.Rule))
		}
	}
	if p.Result.Verdict == scenarios.Pass { // the outages of another run may be symptoms of its failure
		h.AddTrials(report, sync.OnceValue(func() cmdline.Command { return ReplayOf(c.Observer.Describe(p)) }))
	}
}

// HarmWarnings returns the warnings that only all runs of a report together justify.
func HarmWarnings(r *Report, h *triage.Harm) (warnings []triage.Warning) {
	for _, rate := range h.Excessive() {
		w, kind := rate.Warning(), rate.Test.Kind()
		if r.Known != nil {
			w.Entry = r.Known(&Failure{
				Verdict: string(scenarios.Violation), Property: kind.Check, Code: kind.Code, Name: scenarios.FuzzTimeouts,
				Line: kind.Check + ": " + w.Detail, parts: textParts{Detail: w.Detail},
			})
		}
		warnings = append(warnings, w)
	}
	return warnings
}
