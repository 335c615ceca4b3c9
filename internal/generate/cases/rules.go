package cases

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// RuleGroup is the name of all scenarios that test one rule each.
const RuleGroup = "rules"

// ruleKeys is the number of keys in a rule's scenario. Each write takes the next one, so that its loss shows.
const ruleKeys = 24

// crashKeys replaces ruleKeys in the test of crash recovery, where some keys must be older than any snapshot.
const crashKeys = 1000

// leaseReads is the option for reads with a lease, which needs CheckQuorum.
const leaseReads = ", reads: lease"

// Rules returns a case for each rule of Raft, except those of later stages. Its cluster starts without faults, and the
// expectation `rule` does the rest.
func Rules() []Case { return slices.DeleteFunc(ruleCases(), func(c Case) bool { return c.Rule.Later }) }

func ruleCases() (all []Case) {
	for _, r := range rule.All() {
		all = append(all, Case{
			Name: r.Name, Title: r.Title, Rule: &r, about: r.About, write: func(w *writer) { w.rule(&r) },
		})
	}
	return all
}

// ThreeCandidates is the path of the test of [rule.OneVote] in a cluster that is large enough for a third candidate.
const ThreeCandidates = RuleGroup + "/" + rule.OneVote + "-" + fiveNodes

const fiveNodes = "five-nodes"

func threeCandidates() Case {
	r := *rule.Named(rule.OneVote)
	r.Nodes = 5
	return Case{
		Name: r.Name, Title: r.Title, Rule: &r, about: r.About, variant: fiveNodes, write: func(w *writer) { w.rule(&r) },
	}
}

// RulePaths returns the paths of [Rules].
func RulePaths() []string { return paths(Rules()) }

// AllRulePaths includes the rules of later stages.
func AllRulePaths() []string { return paths(ruleCases()) }

func (w *writer) rule(r *rule.Rule) {
	if w.caps.Cluster.Size == 0 && !w.sized {
		w.nodes = r.Nodes
		// Where nodes join by themselves, the checks allow for a change that no message has shown yet. Half of the voters
		// may then be a quorum, so only an odd size reveals a minority.
		if w.caps.Cluster.Founder != 0 && w.nodes%2 == 0 {
			w.nodes++
		}
		if most := w.caps.MaxVoters; most > 0 {
			w.nodes = min(w.nodes, most)
		}
	}
	if r.Name == rule.OwnTermCommits && w.caps.Has(capability.Internals) {
		w.options = ", max_entries: 1" // so that the earlier entry is acknowledged without the leader's no-op
	}
	if r.Name == rule.FollowerCommits && w.caps.Has(capability.Internals) {
		w.options = ", reads: index" // so that the leader sends empty appends while it repairs a log
	}
	if r.Name == rule.FreshReads && w.choosesReads() && w.seed%2 == 1 {
		w.options = ", reads: index"
	}
	if r.Name == rule.Leases && w.caps.Has(capability.Internals) {
		w.options = leaseReads
	}
	if r.Name == "writes-once" && w.caps.Has(capability.Clerks) {
		w.options = fmt.Sprint(", snapshot_every: ", capability.NeverSnapshot) // snapshot-recovery has retries after one
	}
	skipsSnapshots := w.under.Survives(subject.FaultSnapshot) && !w.allows(subject.FaultSnapshot)
	// A snapshot would replace the conflicting tail whose repair that test watches.
	skipsSnapshots = skipsSnapshots || r.Name == rule.FollowerCommits && !w.caps.Has(capability.Clerks)
	if skipsSnapshots && w.caps.Has(capability.Harnessed) && r.Needs&rule.Compaction == 0 {
		w.options = fmt.Sprint(", snapshot_every: ", capability.NeverSnapshot)
	}
	w.clients, w.keys, w.end = 0, ruleKeys, w.testStart(r.Area == rule.Membership)
	if r.Name == rule.CrashRecovery {
		w.keys = crashKeys
	}
	without := w.without()
	if r.Area == rule.Membership {
		without = w.excluding(script.SweepFaults())
	}
	w.expect = append(w.expect, "rule: "+r.Name+without)
	if r.Needs&rule.Compaction != 0 {
		w.snapshots(r)
	}
}

// without returns the key that keeps an audit or a rule from the faults that the selection rules out, or "".
func (w *writer) without() string { return w.excluding(script.ProvokingFaults()) }

func (w *writer) excluding(faults []string) string {
	var excluded []string
	for _, name := range faults {
		if f := subject.Fault(name); w.under.Survives(f) && !w.allows(f) {
			excluded = append(excluded, name)
		}
	}
	if excluded == nil {
		return ""
	}
	return fmt.Sprintf(", without: [%s]", strings.Join(excluded, ", "))
}
