package scenarios

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/engine/compaction"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/scenarios/subject"
)

// caseFile returns the generator of a case or a rule.
func caseFile(c *cases.Case) File {
	return File{
		Path: c.Path() + c.Shape.Suffix(), Scenario: generate.All(c.ScenarioName()), basic: c,
		Draw: func(seed uint64) *script.Scenario { return c.Scenario(nil, seed, generate.Selection{}) },
	}
}

// checkTraits returns an error if the name of a case asks for a trait that the subject cannot have with the file's
// selection of faults. The case would otherwise pass with equal nodes.
func (f File) checkTraits(under *subject.Subject) error {
	if f.basic == nil {
		return nil
	}
	for _, row := range f.basic.Shape.Traits.Rows() {
		if gap := cases.TraitGap(under, f.faults, row.Trait); gap.Open() {
			return fmt.Errorf("%s: no node can have the trait %s, because %s; %s",
				f.Path, row.Name, gap.Reason, cmp.Or(gap.Remedy, "remove the trait"))
		}
	}
	return nil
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
		old := r.Rules[0].NoSnapshot
		r.Rules[0].ExplainNoSnapshot(compaction.Until(o.Canceled, c.Name, o.Subject, f.faults).Reason)
		for i := range r.Obligations {
			if gap := &r.Obligations[i]; gap.IsGap() && gap.Reason == old {
				gap.Reason = r.Rules[0].NoSnapshot
			}
		}
	}
}

// checkThresholds withdraws the evidence that a server has compacted early or late, unless it is known to compact at
// the threshold that it is given. A run shows only that the logs were long enough.
func (f File) checkThresholds(r *Result, o *Options) {
	if r.Verdict != Pass || r.SnapshotsSent > 0 || !o.Subject.Capabilities().Has(capability.Costly) {
		return
	}
	for _, name := range shape.Compaction.Names() {
		i := slices.IndexFunc(r.Obligations, func(o obligation.Obligation) bool { return o.Key == verdict.TraitKey(name) })
		if i < 0 || r.Obligations[i].State != obligation.Shown {
			continue
		}
		load := compaction.Until(o.Canceled, rule.Snapshots, o.Subject, f.faults).Load
		if load.Writes == 0 || load.Requested {
			r.Obligations[i].Miss("no node was seen to take a snapshot at its threshold",
				"check that {snapshot_every} sets a number of entries")
		}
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
	for i := range r.Obligations {
		if o := &r.Obligations[i]; o.Kind == obligation.Effect && o.Reason == noeffect.Unanswered {
			o.State = obligation.NotApplicable
		}
	}
	if !c.Basic() {
		return
	}
	happened := r.Obligations.Of(obligation.Case, c.Title)
	failedInAudit := r.Verdict == Violation && r.AuditAt > 0 && r.At > r.AuditAt
	if (r.Verdict != Pass || r.Property != "") && !failedInAudit {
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
	switch gap := c.Missing(e); {
	case !gap.Open():
		r.Instance = c.Instance(e)
		happened.Show()
	case verdict.LostDecoder(r):
		happened.Miss(verdict.DecoderLost, "")
	default:
		happened.Miss(gap.Reason, gap.Remedy)
	}
}
