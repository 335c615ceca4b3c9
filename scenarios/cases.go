package scenarios

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/compaction"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// caseFile returns the generator of a case or a rule.
func caseFile(c *cases.Case) File {
	return File{
		Path: c.Path(), Scenario: generate.All(c.ScenarioName()), basic: c,
		Draw: func(seed uint64) *script.Scenario { return c.Scenario(nil, seed, generate.Selection{}) },
	}
}

// loadedCase returns the file's case, with the load that makes the subject take a snapshot if the case needs one.
func (f File) loadedCase(under *subject.Subject, canceled func() error) *cases.Case {
	c := f.basic
	if !c.NeedsLoad() {
		return c
	}
	return c.WithLoad(compaction.Until(canceled, c.Name, under, f.faults).LoadOf(c.Name))
}

// loadAudit gives the audit of a generated scenario the writes that make the subject take a snapshot, if it is to
// cause one.
func (f File) loadAudit(s *script.Scenario, under *subject.Subject, canceled func() error) *script.Scenario {
	for i := range s.Expect {
		audit, _ := s.Expect[i].Want.(script.Audit)
		if audit.SnapshotWrites > 0 && under.Capabilities().Has(capability.Costly) {
			survey := compaction.Until(canceled, rule.Snapshots, under, f.faults)
			audit.SnapshotWrites = survey.AuditWrites(&s.Cluster, audit.SnapshotWrites)
			s.Expect[i].Want = audit
		}
	}
	return s
}

// explainNoSnapshot gives a run that has lacked a snapshot the reason of the survey, which has tried larger loads.
func (f File) explainNoSnapshot(r *Result, o *Options) {
	if c := f.basic; c != nil && c.NeedsLoad() && len(r.Rules) > 0 {
		r.Rules[0].ExplainNoSnapshot(compaction.Until(o.Canceled, c.Name, o.Subject, f.faults).Reason)
	}
}

// orCase replaces one of the five basic built-in scenarios by its case, if the subject cannot run it as written.
func (f File) orCase(under *subject.Subject) File {
	c, caps := cases.Replacing(f.Short()), under.Capabilities()
	if c == nil || !f.builtIn() || !caps.Has(capability.Substitutes) || caps.Cluster.Size == 0 && f.Skip(under) == "" {
		return f
	}
	f = caseFile(c)
	f.generated = true
	return f
}

// checkHappened records whether a case took place, in a run that has passed at least up to its audit.
func checkHappened(r *Result, sc *script.Scenario, under *subject.Subject) {
	c := cases.Of(sc)
	if c == nil {
		return
	}
	// A case aims its bursts at an isolated leader, which cannot answer. The evidence shows whether they had an effect.
	r.Omissions = slices.DeleteFunc(r.Omissions, func(n noeffect.Note) bool { return n.Reason == noeffect.Unanswered })
	r.NotExercised = noeffect.Lines(r.Omissions)
	failedInAudit := r.Verdict == Violation && r.AuditAt > 0 && r.At > r.AuditAt
	if (r.Verdict != Pass || r.Property != "") && !failedInAudit {
		return
	}
	if !c.Basic() {
		return
	}
	e := &cases.Evidence{
		Capabilities: under.Capabilities(), Scenario: sc, Observed: r.Observed, Reached: r.States.Has,
		Answered: r.Ops - r.OpsUnknown, RolesHidden: r.ElectionsUnknown, Excused: r.Excused(),
		CommitsHidden: r.CommitsUnknown, Elections: r.Elections, Commits: r.Commits,
	}
	for _, fault := range r.Faults {
		if fault.Fired > 0 {
			e.Fired = append(e.Fired, fault.Kind)
		}
	}
	if gap := c.Missing(e); !gap.Open() {
		r.Instance = c.Instance(e)
	} else {
		r.Missed = &verdict.Unchecked{Check: c.Title, Reason: gap.Reason, Remedy: gap.Remedy}
		r.Omissions = append(slices.Clip(r.Omissions), noeffect.Note{Topic: c.Title, Reason: gap.Reason})
		r.NotExercised = noeffect.Lines(r.Omissions)
	}
}

// checkProvoked records the rules that a run was to test and did not, and likewise its interruption. In a file of the
// user's, each is an expectation that could not be checked.
func checkProvoked(r *Result, own bool) {
	var all []verdict.Unchecked
	for _, e := range r.Rules {
		if e.Total() == 0 {
			all = append(all, verdict.Unchecked{Check: "rule " + e.Rule, Reason: e.Reason, Remedy: e.Remedy})
		}
	}
	if in := r.Interruption; in != nil && !in.Tested {
		all = append(all, verdict.Unchecked{Check: "interrupt " + in.Activity, Reason: in.Reason, Remedy: in.Remedy})
	}
	if in := r.Interruption; in != nil && in.Tested && in.Skipped != "" {
		r.Instance = "no check failed, but " + in.Skipped
		r.Omissions = append(slices.Clip(r.Omissions), noeffect.Note{Topic: "probes", Reason: in.Skipped})
		r.NotExercised = noeffect.Lines(r.Omissions)
	}
	for _, missed := range all {
		missed.Expected = own
		if own {
			r.Unchecked = append(slices.Clip(r.Unchecked), missed)
		}
		if r.Verdict == Pass {
			r.Missed = cmp.Or(r.Missed, &missed)
			r.Omissions = append(slices.Clip(r.Omissions), noeffect.Note{Topic: missed.Check, Reason: missed.Reason})
			r.NotExercised = noeffect.Lines(r.Omissions)
		}
	}
}
