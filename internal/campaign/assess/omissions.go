package assess

import (
	"cmp"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Omission names activities or faults that no run has had.
type Omission struct {
	What   []string `json:"what"`
	Remedy string   `json:"remedy"`
	// hiddenBy has the rule of each item that the short result leaves out.
	hiddenBy map[string]triage.HidingRule
}

// activity is something that a cluster goes through in production.
type activity struct {
	// kind is the [scenarios.Fault].Kind that shows it.
	kind, name string
	fault      subject.Fault
}

var activities = []activity{
	{"join", "joins", subject.FaultMembership}, {"remove", "removals", subject.FaultMembership},
	{"transfer", "transfers", subject.FaultTransfer}, {"upgrade", "upgrades", subject.FaultUpgrade},
	{"move", "new addresses", subject.FaultMembership},
	{"crash", "crashes", subject.FaultCrash}, {"partition", "partitions", subject.FaultPartition},
	{"pause", "pauses", subject.FaultPause}, {"clock", "clock faults", subject.FaultClock},
	{"stop", "graceful stops", subject.FaultStop}, {"disk", "disk faults", subject.FaultDiskError},
	{"rot", "corrupt files", subject.FaultCorruption},
}

// Omissions lists what has taken effect in none of the runs so far, by remedy.
func (r *Runner) Omissions() (all []Omission) {
	if !r.costly() {
		return r.omittedRules()
	}
	inapplicable := r.subject().Capabilities().Inapplicable
	for _, a := range activities {
		fired := func(f scenarios.Fault) bool { return f.Kind == a.kind && f.Fired > 0 }
		tested := slices.ContainsFunc(r.Summary.Faults, fired)
		if gap := r.subject().Capabilities().Moves().InPlace; tested && a.kind == "move" && gap.Open() {
			all = append(all, Omission{What: []string{"members that keep their data at a new address"}, Remedy: gap.Remedy})
		}
		if tested || slices.Contains(inapplicable, a.kind) {
			continue
		}
		remedy := r.remedyFor(a.fault)
		change := map[string]script.Action{"join": script.Join{}, "remove": script.Remove{}}[a.kind]
		if gap := r.subject().Capabilities().Cluster.Members.AmidFaults(change); gap.Open() {
			remedy = gap.Remedy
		}
		if a.kind == "move" && r.subject().Has(subject.Membership) && r.Faults.Allows(r.subject(), a.fault) {
			remedy = cmp.Or(r.subject().Capabilities().Moves().Any().Remedy, "use move in a scenario")
		}
		outside := a.fault == subject.FaultUpgrade || a.fault == subject.FaultStop || a.fault == subject.FaultCorruption
		all = addOmission(all, a.name, remedy, cmp.Or(
			triage.BeyondDefaultRun.If(outside || remedy == useFuzz), triage.RuledOut.If(!r.subject().Survives(a.fault))))
	}
	stalled := func(f scenarios.Fault) bool { return f.Kind == interruption.ThreadStalls && f.Fired > 0 }
	caps := r.subject().Capabilities()
	if caps.Has(capability.OpaqueEvents) && !caps.Has(capability.Harnessed) &&
		!slices.ContainsFunc(r.Summary.Faults, stalled) {
		const remedy = "for a Go server, raftsim go build"
		all = addOmission(all, "thread races", remedy, triage.BeyondDefaultRun.If(r.Effort == Quick))
	}
	for _, b := range caps.Beyond {
		all = append(all, Omission{What: []string{b.What}, Remedy: b.Remedy})
	}
	return all
}

// omittedRules lists the rules that do not apply to a subject that is not costly, by remedy.
func (r *Runner) omittedRules() (all []Omission) {
	for _, x := range rule.All() {
		if gap := laterRuleGap(r.subject(), &x); x.Later && gap.Open() {
			all = addOmission(all, cases.RuleGroup+"/"+x.Name, cmp.Or(gap.Remedy, gap.Reason),
				triage.RuledOut.If(x.Name == rule.CrashRecovery))
		}
	}
	return all
}

func addOmission(all []Omission, what, remedy string, hiddenBy triage.HidingRule) []Omission {
	i := slices.IndexFunc(all, func(o Omission) bool { return o.Remedy == remedy })
	if i < 0 {
		i, all = len(all), append(all, Omission{Remedy: remedy})
	}
	all[i].What = append(all[i].What, what)
	if hiddenBy == "" {
		return all
	}
	if all[i].hiddenBy == nil {
		all[i].hiddenBy = map[string]triage.HidingRule{}
	}
	all[i].hiddenBy[what] = hiddenBy
	return all
}

func (r *Runner) remedyFor(f subject.Fault) string {
	under := r.subject()
	caps := under.Capabilities()
	operated := f == subject.FaultUpgrade || f == subject.FaultStop || f == subject.FaultCorruption
	unsupported := f == subject.FaultMembership && !under.Has(subject.Membership) ||
		f == subject.FaultTransfer && !under.Has(subject.Transfer)
	switch {
	case (operated || unsupported) && !caps.Has(capability.ServerFile):
		return "describe the program in a server file"
	case unsupported && f == subject.FaultTransfer && under.Has(subject.Membership):
		return "set members.transfer in the server file"
	case unsupported:
		return "set members in the server file"
	case f == subject.FaultUpgrade && !caps.Operator.Upgrade:
		return "set upgrade in the server file"
	case f == subject.FaultCorruption:
		return "use disk.rot in a scenario"
	case !r.Faults.Allows(under, f):
		return "do not skip these faults"
	}
	return useFuzz
}

const useFuzz = "use fuzz"
