package retest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/internal/wire/check"
	"raftsim/scenarios"
)

// missing says why a run without the failure could not have shown it, or returns "" if it could. continued reports
// whether the run went on after other failures.
func (f *Finding) missing(e *Example, r *scenarios.Result, continued bool) string {
	if premise := r.Excused(); premise != "" && f.Check == script.Progress {
		return "progress was not required (" + premise + ")"
	}
	if exempted(r, "writes-only-accepted") && f.Code == "answered-before-commit" {
		return "answers promise no commit (writes-only-accepted)"
	}
	aboutVotes := f.Code == failure.TwoVotes.Code || f.Code == "" && len(r.Rules) > 0 && r.Rules[0].Rule == rule.OneVote
	if aboutVotes && mayClearVote(r) {
		return "a node gives the known leader a second vote, and no third candidate has asked it; run " +
			cases.ThreeCandidates
	}
	if reason := f.unchecked(r, continued); reason != "" {
		return reason
	}
	if reason := hiddenByOthers(r); continued && reason != "" {
		return reason
	}
	needsRule := f.needsRule(e, r)
	if missed := assess.MissedTest(r); missed != nil && (needsRule || missed.Kind != obligation.Rule) {
		return missed.Reason
	}
	// A run that goes on after another failure has no missed test.
	if in := r.Interruption; in != nil && !in.Tested {
		return in.Reason
	}
	for i := range r.Rules {
		if e := &r.Rules[i]; needsRule && e.Total() == 0 {
			return cmp.Or(e.Reason, "the rule "+e.Rule+" was not provoked")
		}
	}
	for i := range r.Obligations {
		o := &r.Obligations[i]
		// A scenario may end without a quorum, so the final reads are required only as one of the failure's situations.
		needed := o.Name == noeffect.History && o.Detail != verdict.FinalReads && f.Check == script.Linearizability ||
			o.Name == noeffect.Liveness && f.Check == script.Progress
		if needed && o.Kind == obligation.Effect && o.IsGap() {
			return o.Describe()
		}
	}
	// A minimal file may leave no quorum, as when its failure is the election of a minority's leader.
	allowsLeader := !e.minimal() || r.Excused() == ""
	if leaderless(r) && allowsLeader && f.Check != script.NoPanic && f.Check != verdict.Determinism {
		return "no leader was elected"
	}
	return e.missingFault(r)
}

// needsRule reports whether a run has to provoke its rule. It need not if the failure is known to be another one than
// that rule's, and to depend on none of its situations.
func (f *Finding) needsRule(e *Example, r *scenarios.Result) bool {
	if e.Situations == nil || f.Code == "" {
		return true
	}
	return slices.ContainsFunc(r.Rules, func(shown rule.Evidence) bool {
		tested := rule.Named(shown.Rule)
		if tested == nil || tested.ShownBy(f.Check, f.Code) {
			return true
		}
		return slices.ContainsFunc(e.Situations, func(what string) bool { return slices.Contains(tested.Situations, what) })
	})
}

// mayClearVote reports whether a run has a [check.VoteForLeader], and has not shown it to be harmless.
func mayClearVote(r *scenarios.Result) bool {
	warned := func(w verdict.Failure) bool { return w.Code == check.VoteForLeader.Code }
	held := func(e rule.Evidence) bool { return e.Rule == rule.OneVote && e.Outcome() == rule.Held }
	return slices.ContainsFunc(r.Deviations, warned) && !slices.ContainsFunc(r.Rules, held)
}

func exempted(r *scenarios.Result, name string) bool {
	return r.Obligations.Find(obligation.Exemption, name) != nil
}

// hiddenByOthers says why the other failures of a run may have kept the saved one from showing, or returns "".
func hiddenByOthers(r *scenarios.Result) string {
	for _, one := range triage.Failures(r) {
		if one.Property == script.NoPanic {
			return "a node stopped with another failure, " + one.ID
		}
	}
	audit := r.Obligations.Find(obligation.Probe, verdict.AuditCheck)
	if audit != nil && audit.State == obligation.NotShown && !audit.IsGap() {
		return "another failure ended the run before its audit"
	}
	return ""
}

// unchecked says why a run did not make the failure's check, or returns "".
func (f *Finding) unchecked(r *scenarios.Result, continued bool) string {
	if f.Check == "" || f.Check == verdict.Determinism {
		return ""
	}
	if f.Check == script.Promises {
		return f.uncheckedPromise(r)
	}
	made := r.Obligations.Has(func(o obligation.Obligation) bool {
		return o.Check == f.Check && o.Kind != obligation.Probe &&
			(o.State == obligation.Shown || o.State == obligation.Failed)
	})
	for i := range r.Obligations {
		o := &r.Obligations[i]
		// A check that was made also lacks a part if an earlier failure ended it.
		lacksPart := o.Kind == obligation.Part &&
			(o.Name == f.Check && (!made || continued) || f.Code != "" && o.Name == f.ID())
		if lacksPart || (o.Check == f.Check || o.Check == f.ID()) && (o.IsGap() || o.Waived) {
			return "not tested: " + cmp.Or(o.Check, o.Name) + ": " + o.Reason
		}
	}
	// A program's assertions and commands, and a node's reports, are checked whether or not a scenario asks for that.
	implicit := (f.Check == script.Assertion || f.Check == script.Workload) && r.Shown&capability.Sandboxed != 0
	implicit = implicit || f.Check == script.Contradiction && r.Shown&capability.Indexes != 0 && !endedStateChecks(r)
	if !made && !implicit {
		return f.Check + " was not checked"
	}
	return ""
}

// uncheckedPromise is [Finding.unchecked] for the promises. Every run checks them without an obligation, and its plan
// lists the parts that it has left out. A failure without a code may belong to any part, so [Gaps] names those.
func (f *Finding) uncheckedPromise(r *scenarios.Result) string {
	part, byWire := observe.PromisePart(f.Code)
	onWire := (byWire || f.Code == "") && r.Shown&capability.Wire != 0
	for i := range r.Obligations {
		o := &r.Obligations[i]
		if o.Kind == obligation.Part && (o.Name == script.Promises || o.Name == part) && (o.Waived || !onWire) {
			return "not tested: " + o.Name + ": " + o.Reason
		}
	}
	switch {
	case endedStateChecks(r):
		return "another failure ended the check of " + f.Check
	case !onWire && r.Shown&capability.Indexes == 0:
		return f.Check + " was not checked"
	}
	return ""
}

// endedStateChecks reports whether a failure has ended the checker's model of the nodes.
func endedStateChecks(r *scenarios.Result) bool {
	return slices.ContainsFunc(triage.Failures(r), func(one scenarios.Result) bool {
		return one.Finding != nil && one.Finding.Origin == failure.FromState
	})
}

// missingFault names a fault that the old failure may need and that had no effect in a run, or returns "".
func (e *Example) missingFault(r *scenarios.Result) string {
	for _, kind := range e.Faults {
		if e.withoutText && !slices.ContainsFunc(r.AllFaults, func(f scenarios.Fault) bool { return f.Kind == kind }) {
			return "the scenario no longer has the fault " + kind
		}
	}
	// Every entry of a minimal file is necessary.
	minimal := e.minimal()
	asked, fired := false, false
	for _, fault := range r.AllFaults {
		tried := fault.Fired+fault.Refused > 0 // a fix may be to refuse the request
		tried = tried || (minimal || slices.Contains(e.unfinished, fault.Kind)) && onlyRequested(fault, r)
		if fault.Asked > 0 && !tried && (minimal || slices.Contains(e.Faults, fault.Kind)) {
			return "the fault " + fault.Kind + " had no effect"
		}
		asked, fired = asked || fault.Asked > 0, fired || tried
	}
	if asked && !fired {
		return "no fault had any effect"
	}
	return ""
}

// addEvidence records the situations of a run that counts, and the exemptions that could hide the failure in it.
func (t *trial) addEvidence(r *scenarios.Result) {
	for i := range r.Rules {
		k := slices.IndexFunc(t.rules, func(e rule.Evidence) bool { return e.Rule == r.Rules[i].Rule })
		if k < 0 {
			k, t.rules = len(t.rules), append(t.rules, rule.Evidence{Rule: r.Rules[i].Rule})
		}
		t.rules[k].Add(&r.Rules[i])
	}
	if in := r.Interruption; in != nil && in.Fault == "" {
		t.result.Caveats = lists.AppendNew(t.result.Caveats,
			"the activity ran without a fault; raftsim run "+in.Path()+" interrupts it")
	}
	if t.finding.Check == script.Linearizability && triage.MissedFinalReads(r) {
		t.result.Caveats = lists.AppendNew(t.result.Caveats, "some runs did not read every written key at their end")
	}
	for _, c := range failure.Caveats() {
		hides := slices.Contains(failure.Exemptions(), c) ||
			c.Name == "stale-reads" && t.finding.Check == script.Linearizability
		if hides && exempted(r, c.Name) {
			t.result.Caveats = lists.AppendNew(t.result.Caveats, fmt.Sprintf("runs %s (%s)", c.Effect, c.Name))
		}
	}
}

// countSituations sets Provoked to the number of runs with the rarest of the failure's situations.
func (t *trial) countSituations(r *scenarios.Result) {
	t.counted++
	t.result.Provoked = t.counted
	for _, what := range t.example.Situations {
		switch {
		case what == triage.SnapshotSent && r.SnapshotsSent > 0,
			what == triage.FinalReads && !triage.MissedFinalReads(r),
			slices.ContainsFunc(r.Rules, func(e rule.Evidence) bool { return e.Count(what) > 0 }):
			t.arose[what]++
		case requirement(r.Rules, what).Moot: // this run has shown that the build cannot have such a bug
			t.arose[what]++
			t.result.Caveats = lists.AppendNew(t.result.Caveats, "a situation cannot apply to this build: "+singular(what))
		}
		if what != triage.SnapshotSent || needsSnapshot(t.interrupted) {
			t.result.Provoked = min(t.result.Provoked, t.arose[what])
		}
	}
}

// needsSnapshot reports whether a snapshot that a failed run has sent belongs to its situation. That of an interruption
// is its fault at its step. Unless the activity itself brings a node up to date, a snapshot is only a consequence of
// the fault. So it is after a failed file operation, where a correct fix may be to exit.
func needsSnapshot(in interruption.Trial) bool {
	fileFaults := []string{interruption.FileError, interruption.ShortWrite, interruption.TransientError}
	updates := []string{
		interruption.Restart, interruption.CatchUp, interruption.Repair, interruption.Snapshot, interruption.Join,
		interruption.Promotion,
	}
	return in.Fault == "" || slices.Contains(updates, in.Activity) && !slices.Contains(fileFaults, in.Fault)
}

// missedSnapshots returns a caveat if the failed run sent a snapshot, and few of the passes did.
func (t *trial) missedSnapshots() []string {
	sent := t.arose[triage.SnapshotSent]
	if !slices.Contains(t.example.Situations, triage.SnapshotSent) || sent >= t.provokeAtLeast {
		return nil
	}
	return []string{fmt.Sprintf("the failed run sent a snapshot, and only %d of these did", sent)}
}

// requirement returns the requirement for a situation, or the zero value.
func requirement(rules []rule.Evidence, what string) rule.Requirement {
	for _, e := range rules {
		if i := slices.IndexFunc(e.Required, func(r rule.Requirement) bool { return r.What == what }); i >= 0 {
			return e.Required[i]
		}
	}
	return rule.Requirement{}
}

func singular(what string) string { return strings.ReplaceAll(what, "(s)", "") }

// describeRarest names the failure's rarest situation, and says why it was missing.
func (t *trial) describeRarest() string {
	what := slices.MinFunc(t.example.Situations, func(a, b string) int { return cmp.Compare(t.arose[a], t.arose[b]) })
	if reason := requirement(t.rules, what).Reason; reason != "" {
		return "no " + singular(what) + ", because " + reason
	}
	return "no " + singular(what)
}

// incompleteRule returns a rule with a situation that no run has had, or nil. If the failure's own situations
// are known, the others are not required.
func (t *trial) incompleteRule() *rule.Evidence {
	for i := range t.rules {
		if t.example.Situations == nil && (t.rules[i].NeedsMoreSeeds() || len(t.rules[i].Missing()) > 0) {
			return &t.rules[i]
		}
	}
	return nil
}

// partlyTested describes the rules with a situation that no run has had.
func (t *trial) partlyTested() (caveats []string) {
	for i := range t.rules {
		if e := &t.rules[i]; e.Outcome() == rule.Partly {
			caveats = append(caveats, describePartly(e))
		}
	}
	return caveats
}

func describePartly(e *rule.Evidence) string {
	return fmt.Sprintf("the rule %s was only partly tested: %s", e.Rule, e)
}
