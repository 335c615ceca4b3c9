package assess

import (
	"cmp"
	"maps"
	"slices"

	"raftsim/internal/explain/where"
	"raftsim/internal/generate/cases"
	"raftsim/internal/linux/source"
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
	// minor lists the items that lie outside Raft or cannot exist for the subject, or that fuzzing covers.
	minor []string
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
		all = addOmission(all, a.name, remedy, outside || remedy == useFuzz || !r.subject().Survives(a.fault))
	}
	stalled := func(f scenarios.Fault) bool { return f.Kind == interruption.ThreadStalls && f.Fired > 0 }
	caps := r.subject().Capabilities()
	if caps.Has(capability.OpaqueEvents) && !caps.Has(capability.Harnessed) &&
		!slices.ContainsFunc(r.Summary.Faults, stalled) {
		const remedy = "for a Go server, raftsim go build"
		all = addOmission(all, "thread races", remedy, r.Effort == Quick) // it leaves the stalls out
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
			all = addOmission(all, cases.RuleGroup+"/"+x.Name, cmp.Or(gap.Remedy, gap.Reason), x.Name == rule.CrashRecovery)
		}
	}
	return all
}

func addOmission(all []Omission, what, remedy string, minor bool) []Omission {
	i := slices.IndexFunc(all, func(o Omission) bool { return o.Remedy == remedy })
	if i < 0 {
		i, all = len(all), append(all, Omission{Remedy: remedy})
	}
	all[i].What = append(all[i].What, what)
	if minor {
		all[i].minor = append(all[i].minor, what)
	}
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

// maxCoveredSites bounds the programs whose functions are followed. Every start of a process pays for the lines that
// have not run yet, and a large program has many that never will.
const maxCoveredSites = 20_000

// Functions lists the user's functions that no run has called.
type Functions struct {
	Total    int      `json:"total"`
	NeverRan []string `json:"never_ran"`
}

// WatchFunctions makes the runs record which of the user's functions they call, which changes no run. It returns a
// function for the result, which is nil unless a program is small and has source lines.
func (r *Runner) WatchFunctions() func() *Functions {
	var coverage source.Coverage
	r.Sweep.Run.Subject = where.Observed(r.subject(), func(node int, p source.Program) source.Listener {
		if p.Table == nil || len(p.Table.Sites) > maxCoveredSites {
			return nil
		}
		return coverage.Observe(node, p)
	})
	return func() *Functions {
		profile, err := coverage.Profile(&source.Finder{})
		if err != nil || profile == nil { // --cover gives the reason
			return nil
		}
		return functionsOf(profile)
	}
}

func functionsOf(profile *source.Profile) *Functions {
	all := &Functions{NeverRan: []string{}}
	for _, name := range slices.Sorted(maps.Keys(profile.Files)) {
		file := profile.Files[name]
		for _, f := range file.SortedFunctions() {
			all.Total++
			if !file.Functions[f] {
				all.NeverRan = append(all.NeverRan, f.Name)
			}
		}
	}
	return all
}
