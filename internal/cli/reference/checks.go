package reference

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/rules"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
)

// checkNote describes a check. Its source and causes serve the codes that have none of their own.
type checkNote struct {
	holds string
	guide
	// needs replaces the derived evidence, for a check that does not follow from the columns of evidence.
	needs string
}

var checkNotes = map[string]checkNote{
	"election-safety":      {holds: "a term has at most one leader, elected by a majority"},
	"leader-append-only":   {holds: "a leader never overwrites or deletes its entries"},
	"log-matching":         {holds: "logs that share an index and term are identical up to it"},
	"leader-completeness":  {holds: "every later leader has each committed entry"},
	"state-machine-safety": {holds: "no two nodes apply different entries at one index"},
	"committed-entries":    {holds: "a committed entry is durable on a majority, and never lost"},
	"durable-promises":     {holds: "a vote or entry is durable before it is acknowledged"},
	"durable-state":        {holds: "the stored term never decreases, and its vote changes only to its leader"},
	"monotonic":            {holds: "term, commit index and applied index never decrease"},
	"client-once":          {holds: "a request takes effect at most once"},
	"configuration-changes": {
		holds: "membership changes stepwise, with overlapping majorities", guide: guide{source: "paper §6"},
	},
	"incarnations": {holds: "a node that lost its disk counts as a new node"},
	"refinement":   {holds: "the Raft specification allows every state change", guide: guide{source: "paper Figure 2"}},

	script.Linearizability: {holds: "the client history is linearizable", guide: guide{"paper §8",
		"A follower or a deposed leader answers reads; a client is answered before its own entry commits; a retried " +
			"write is applied twice; an acknowledged write is lost in a power failure."}},
	script.ReplicasAgree: {holds: "nodes at one applied index have the same state", guide: guide{"paper §5.4.3",
		"The state machine is not deterministic, a snapshot omits part of it, or a follower does not catch up."}},
	script.LeaderPresent: {holds: "the cluster has the expected leader", guide: guide{"paper §5.2, §5.6",
		"The timeout range is too narrow, the timeout is below a round trip plus two syncs, or the deadline leaves no " +
			"time for a split vote."}},
	script.MembersAgree: {holds: "the membership is as expected", guide: guide{"paper §6",
		"A new node does not catch up, or a change is dropped when the leader changes."}},
	script.CountsHold: {holds: "the expected counts, lag and never hold", guide: guide{"",
		"An election takes part of the window, or the expectation assumes another implementation's batching."}},
	script.Progress: {holds: "a healthy quorum elects a leader, catches up and serves clients",
		guide: guide{"paper §5.2, §5.6",
			"A lock is held across an RPC, an RPC has no deadline, a broken connection is never dialed again, or a " +
				"timer is not restarted."}},
	script.NoPanic: {holds: "no node panics, exits or refuses to boot", guide: guide{"",
		"An index is outside the log after a truncation or snapshot, an RPC error is treated as fatal, or a file is " +
			"rewritten in place and torn by a power failure."}},
	script.Promises: {holds: "guarantees beyond safety, such as those of PreVote", guide: guide{"",
		"A timer, a limit or an optional feature does not behave as it is configured."}},
	script.Contradiction: {holds: "each node reports a consistent state", guide: guide{"",
		"The adapter or the state reports are wrong, rather than the Raft."}},
	script.TimingHolds: {holds: "outages and latencies are within the expected limits", guide: guide{"paper §5.6",
		"The timeouts do not suit the network; raftsim sweep compares other values."}},
	script.Assertion: {holds: "no assertion of a program fails", needs: "native programs"},
	script.Workload: {holds: "every workload command ends with exit code 0", needs: "workload commands",
		guide: guide{"", "The command does not retry after a refused connection or a timeout."}},
	script.API: {holds: "etcd keeps the guarantees of its API", needs: "client.etcd",
		guide: guide{source: "etcd's API guarantees"}},

	"expected-violation": {holds: "the failure that violates names occurs", needs: "any",
		guide: guide{"", "The bug is fixed, or the seed gives another run; replay --search tries other seeds."}},
	"unchecked": {holds: "every expectation can be checked", needs: "any",
		guide: guide{"", "The subject lacks the evidence that an expectation needs; --unchecked gives the reason."}},
	"determinism": {holds: "a repeated run is identical", needs: "any",
		guide: guide{"", "Map iteration order, the wall clock, unseeded random numbers, goroutines or global variables."}},
}

// checkNames returns the properties of the scenario language, followed by the other checks that can fail.
func checkNames() []string {
	names := append(script.Properties(), "determinism")
	for _, k := range failure.Kinds() {
		names = lists.AppendNew(names, k.Check)
	}
	return names
}

// evidence names the kinds of evidence that each suffice for a check.
func evidence(name string) string {
	if needs := checkNotes[name].needs; needs != "" {
		return needs
	}
	const client = capability.Writes | capability.FreshReads
	onWire := map[string]capability.Gap{}
	for _, rule := range check.Coverage(&wire.Dialect{}) {
		onWire[rule.Check] = capability.Gap{}
	}
	columns := []struct {
		name string
		set  capability.Set
	}{
		{"core", capability.Set{Have: capability.NodeState | capability.RPCs | client}},
		{"reports", capability.Set{Have: capability.NodeState&^capability.Durability | client}},
		{"wire", capability.Set{Have: capability.Wire, WireChecks: onWire}},
		{"log", capability.Set{Have: capability.Roles | capability.Terms}},
		{"client", capability.Set{Have: client}},
	}
	var names []string
	for _, c := range columns {
		if !c.set.Check(name).Open() {
			names = append(names, c.name)
		}
	}
	if len(names) == len(columns) {
		return "any"
	}
	return strings.Join(names, ", ")
}

// Checks lists every check.
func Checks() Table {
	t := Table{
		Name: "checks", Header: []string{"check", "holds if", "evidence"},
		Title: "Checks. The evidence is an in-process core, state reports, the wire, log patterns or a client.",
	}
	for _, name := range checkNames() {
		t.Rows = append(t.Rows, []string{name, checkNotes[name].holds, evidence(name)})
	}
	return t
}

// Codes lists the failure codes of every check that has any.
func Codes() Table {
	t := Table{Name: "codes", Header: []string{"check", "codes"}, Title: "Failure codes, by check."}
	codes := map[string][]string{}
	for _, k := range failure.Kinds() {
		codes[k.Check] = append(codes[k.Check], k.Code)
	}
	for _, name := range checkNames() {
		if codes[name] != nil {
			t.Rows = append(t.Rows, []string{name, strings.Join(codes[name], ", ")})
		}
	}
	return t
}

// Rules lists the rules of Raft that the scenarios rules/NAME test.
func Rules() Table {
	t := Table{
		Name: "rules", Header: []string{"name", "rule", "test"},
		Title: "Rules of Raft, with their sections of the paper. raftsim run rules/NAME tests one.",
	}
	for _, r := range rule.All() {
		t.Rows = append(t.Rows, []string{r.Name, r.Title + " (" + r.Section + ")", r.About})
	}
	return t
}

// RuleSteps explains the test of each rule in numbered steps.
func RuleSteps() Table {
	t := Table{
		Name: "rule-steps", Header: []string{"name", "test"}, Sections: true,
		Title: "Rules of Raft, and how raftsim run rules/NAME tests them. The node names are examples.",
	}
	for _, r := range rule.All() {
		t.Rows = append(t.Rows, []string{r.Name, "Rule: " + r.Title + " (" + r.Section + ").\n" +
			numbered(rules.Steps(r.Name))})
	}
	return t
}

func numbered(items []string) string {
	var lines []string
	for i, item := range items {
		lines = append(lines, fmt.Sprintf("%d. %s", i+1, item))
	}
	return strings.Join(lines, "\n")
}

// Situations lists the situations that each rule requires, with the numbers that retest --situations takes.
func Situations() Table {
	t := Table{
		Name: "rule-situations", Header: []string{"rule", "situations"},
		Title: "The situations that must arise before a rule is held. A result prints how often each arose.",
	}
	for _, r := range rule.All() {
		if len(r.Situations) > 0 {
			t.Rows = append(t.Rows, []string{r.Name, numbered(r.Situations)})
		}
	}
	return t
}

// Caveats lists the names that a result can have under exemptions, in one table for each kind.
func Caveats() []Table {
	table := func(name, column, title string, caveats []failure.Caveat) Table {
		t := Table{Name: name, Title: title, Header: []string{column, "meaning"}}
		for _, c := range caveats {
			t.Rows = append(t.Rows, []string{c.Name, c.Meaning})
		}
		return t
	}
	return []Table{
		table("premises", "premise", "Premises. A result names those that limited a check.", failure.Premises()),
		table("missing-evidence", "missing evidence", "Missing evidence. A result names what the run did not show.",
			failure.MissingEvidence()),
		table("exemptions", "guess", "Guesses. A result names the untested guesses that weakened a check.",
			failure.Exemptions()),
		table("retired-exemptions", "retired name", "Retired names. Only results of earlier releases have them.",
			failure.Retired()),
	}
}

func kindsOf(check string) []*failure.Kind {
	return slices.DeleteFunc(failure.Kinds(), func(k *failure.Kind) bool { return k.Check != check })
}
