package assess

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file says in Raft's terms what the runs have tested.

// The topics to which other code refers.
const (
	snapshotTopic = "snapshots"
	memberTopic   = "membership changes"
	transferTopic = "leadership transfers"
)

// topic returns the part of Raft that a row's rule or activity tests, or "".
func (r *Row) topic() string {
	if r.IsActivity() {
		switch name := r.Case.Trial.Activity; {
		case name == interruption.Snapshot:
			return snapshotTopic
		case name == interruption.Transfer:
			return transferTopic
		case interruption.Named(name).ChangesMembers:
			return memberTopic
		}
	}
	if !r.IsRule() {
		return ""
	}
	switch x := r.Case.Rule; {
	case x.Name == rule.Snapshots || x.Name == rule.SnapshotRecovery:
		return snapshotTopic
	case x.Name == rule.FreshReads || x.Name == rule.Leases:
		return readTopic
	case x.Needs&rule.Transfers != 0:
		return transferTopic
	default:
		return areaTopics[x.Area]
	}
}

const readTopic = "client reads"

var areaTopics = map[rule.Area]string{
	rule.Elections: "elections", rule.Replication: "log replication", rule.Durability: "crash recovery",
	rule.Clients: "client writes", rule.StateMachine: "the state machine", rule.Membership: memberTopic,
}

// TopicOf translates a [capability.Part], or a name of [Assessment.UntestedAreas], to that of [Runner.Tested].
func TopicOf(name string) string {
	switch name {
	case string(capability.PartPersistence):
		return areaTopics[rule.Durability]
	case logCompaction:
		return snapshotTopic
	}
	return cmp.Or(areaTopics[rule.Area(name)], name)
}

// tookPlace reports whether a row's test has taken place, at least in part.
func (r *Row) tookPlace() bool {
	if r.Runs == 0 || r.Case == nil {
		return r.Runs > 0
	}
	line := r.Line()
	return !line.absent && line.Outcome != NotRun // an activity may have been recorded, but never interrupted
}

func (r *Row) title() string {
	switch {
	case r.IsRule():
		return `the rule "` + r.Case.Title + `"`
	case r.Case != nil:
		return r.Case.Title
	}
	return r.Name
}

// Tested names the parts of Raft that a default run has tested, or else the tests that have taken place.
func (r *Runner) Tested() (names []string) {
	files := 0
	for _, row := range r.Rows {
		switch {
		case !row.tookPlace():
		case row.IsRule() && (r.Default || len(r.Rules()) >= len(cases.Rules())):
			names = lists.AppendNew(names, row.topic())
		case row.Stage() == ScenarioStage:
			files++
		case !r.Default || row.Case.Basic() && !slices.ContainsFunc(r.Rules(), (*Row).tookPlace):
			names = append(names, row.title())
		}
	}
	if locks := r.lockSites(); locks != nil && locks.Stalled > 0 {
		names = append(names, "thread races")
	}
	if files > 0 {
		names = append(names, phrase.Count(files, "built-in scenario"))
	}
	return names
}

// Linearizable counts the completed operations of the histories that had a read and passed their check.
func (a *Assessment) Linearizable() uint64 { return a.linearizable }

func linearizableOperations(r *scenarios.Result) uint64 {
	read := r.Obligations.Find(obligation.Effect, noeffect.History)
	checked := func(o obligation.Obligation) bool {
		return o.Check == script.Linearizability && o.State == obligation.Shown
	}
	if r.Property != "" || read == nil || read.State != obligation.Shown || !r.Obligations.Has(checked) {
		return 0
	}
	return r.Ops - r.OpsUnknown
}

// figure3 lists the checks of the paper's five safety properties.
var figure3 = []string{
	"election-safety", "leader-append-only", "log-matching", "leader-completeness", "state-machine-safety",
}

// Properties names the properties of Raft that some runs have checked, and that no failure has ended.
func Properties(a *triage.Account) (names []string) {
	checked := a.Completed()
	for _, check := range figure3 {
		if slices.Contains(checked, check) {
			names = append(names, strings.ReplaceAll(check, "-", " "))
		}
	}
	if len(names) == len(figure3) {
		names = []string{"Raft's five safety properties"}
	}
	if slices.Contains(checked, script.Progress) {
		names = append(names, "progress")
	}
	return names
}
