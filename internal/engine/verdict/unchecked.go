package verdict

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/engine/observe"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
)

// Unchecked is a check that a run could not make.
type Unchecked struct {
	// Check is one of [script.Properties], or "sometimes/" and the name of a state.
	Check string
	// Reason says what was missing. Remedy, which may be empty, says what would make the check possible.
	Reason, Remedy string
	// Expected reports whether the scenario asks for this check by name. `always: safety` names none.
	Expected bool
}

// SometimesCheck is the prefix of [Unchecked].Check for a `sometimes` state.
const SometimesCheck = "sometimes/"

// MessagesCheck is the [Unchecked].Check of a run in which the subject's messages have stopped decoding.
const MessagesCheck = "messages"

// cannotTell records that an expectation could not be checked.
func (r *Run) cannotTell(property, why string) { r.cannotCheck(property, capability.Gap{Reason: why}) }

// cannotCheck is cannotTell with a remedy.
func (r *Run) cannotCheck(property string, gap capability.Gap) {
	u := Unchecked{
		Check: property, Reason: gap.Reason,
		Remedy: cmp.Or(gap.Remedy, r.watch.Capabilities().Check(property).Remedy),
		// Progress is checked in every run, whether or not the scenario asks for it.
		Expected: property != script.Progress || r.expect.liveness != nil,
	}
	if !slices.Contains(r.untold, u) {
		r.untold = append(r.untold, u)
	}
}

// reportCoverage fills in the checks that the run made, skipped and weakened.
func (r *Run) reportCoverage(res *Result) {
	res.Checked, res.Unchecked = r.coverage()
	r.coverCommands(res)
	r.coverAPI(res)
	r.coverApplication(res)
	for _, u := range res.Unchecked {
		res.NotJudged = append(res.NotJudged, u.Check+": "+u.Reason)
	}
	partly := r.watch.Unjudged(res.Checked)
	res.NotJudged = slices.Concat(res.NotJudged, partly, r.watch.SkippedPromises(), r.expect.others,
		r.continuation.incomplete(res.Checked))
	if host, ok := r.play.World.Resource().(interface{ Warnings() []string }); ok {
		res.Warnings = host.Warnings()
	}
	res.Warnings = slices.Concat(res.Warnings, r.latencyWarnings(), r.formationWarnings(), r.expect.warnings)
	if r.play.Workload().Counts().StaleReads > 0 {
		res.Exemptions = append(slices.Clip(res.Exemptions), "stale-reads")
	}
	if slices.ContainsFunc(r.watch.Nodes(), func(n *observe.Node) bool { return r.play.World.Damaged(n.ID) }) {
		res.Exemptions = append(slices.Clip(res.Exemptions), "damaged-files")
	}
	if r.play.World.Counters().Halts > 0 && r.watch.Capabilities().Has(capability.Operated) {
		res.Exemptions = append(slices.Clip(res.Exemptions), "exit-after-disk-fault")
	}
	res.Exemptions = append(slices.Clip(res.Exemptions), r.watch.UntestedHabits()...)
	if r.watch.HasGroups() {
		res.Exemptions = append(slices.Clip(res.Exemptions), "several-groups")
	}
	if r.watch.EntriesByOtherRPC() {
		res.Exemptions = append(slices.Clip(res.Exemptions), "entries-by-other-rpc")
	}
	if r.watch.Capabilities().WritesOnlyAccepted {
		res.Exemptions = append(slices.Clip(res.Exemptions), "writes-only-accepted")
	}
	r.reportWaivers(res)
	if r.play.GuessedLeader() {
		res.Exemptions = append(slices.Clip(res.Exemptions), "leader-guessed")
	}
}

// coverage divides the checks that the scenario calls for into those that the run made and those that it could not.
func (r *Run) coverage() (checked []string, unchecked []Unchecked) {
	caps, named := r.watch.Capabilities(), namedInvariants(r.scenario)
	caps.Waived = r.opts.Subject.Capabilities().Waived
	wanted := slices.Clone(named)
	if named == nil {
		wanted = checker.Properties()
	}
	var expected []string
	for i := range r.scenario.Expect {
		e := &r.scenario.Expect[i]
		if _, err := r.opts.Subject.Plays(e.Subject); e.Subject != "" && err != nil {
			continue
		}
		switch want := e.Want.(type) {
		case script.Always:
			expected = append(expected, want.Properties...)
		case script.Violates:
			expected = append(expected, want.Property)
		case script.Audit, script.Rule, script.Interrupt: // they give the other checks more to see
		case script.Sometimes:
			for _, state := range want.States {
				if gap := caps.State(state); gap.Open() && !r.watch.States().Has(state) {
					unchecked = append(unchecked, Unchecked{Check: SometimesCheck + state, Reason: gap.Reason, Remedy: gap.Remedy})
				}
			}
		default:
			expected = append(expected, PropertyOf(want))
		}
	}
	unchecked = append(unchecked, r.untold...)
	if lost := r.watch.DecodingLost(); lost != "" {
		unchecked = append(unchecked, Unchecked{Check: MessagesCheck, Reason: lost, Expected: true})
	}
	for _, name := range slices.Concat(expected, []string{script.Progress, script.NoPanic}) {
		if !slices.Contains(wanted, name) {
			wanted = append(wanted, name)
		}
	}
	idle := r.ended && r.idle()
	for _, name := range wanted {
		gap := caps.Check(name)
		if name == script.Linearizability && !gap.Open() && r.play.Answered() == 0 {
			gap = capability.Gap{Reason: "no operation was answered", Remedy: "add clients, or raise their timeout"}
		}
		if idle && !gap.Open() && slices.Contains(checker.Properties(), name) {
			gap.Reason = noNodeRan
		}
		leaderOnly := caps.Has(capability.LeaderReads) && !caps.Has(capability.FollowerReads)
		if name == script.Linearizability && !gap.Open() && leaderOnly && r.watch.Hidden() {
			gap = caps.Leader() // without roles, no read is known to be the leader's
		}
		switch {
		case name == script.Progress && r.progress.hopeless: // no quorum was left; the exemptions say why
		case name == r.opts.Without || slices.Contains(r.opts.Unwatched, name):
		case slices.ContainsFunc(unchecked, func(u Unchecked) bool { return u.Check == name }):
		case gap.Open():
			unchecked = append(unchecked, Unchecked{name, gap.Reason, gap.Remedy, slices.Contains(expected, name)})
		default:
			checked = append(checked, name)
		}
	}
	return checked, unchecked
}

// PropertyOf returns the property under which an unmet expectation is reported.
func PropertyOf(want script.Want) string {
	switch want.(type) {
	case script.Linearizable:
		return script.Linearizability
	case script.LeaderElected, script.LeaderWithin, script.LeaderIs, script.NoLeader:
		return script.LeaderPresent
	case script.Liveness:
		return script.Progress
	case script.Members:
		return script.MembersAgree
	case script.ReplicasIdentical:
		return script.ReplicasAgree
	case script.Timing:
		return script.TimingHolds
	}
	return script.CountsHold
}
