package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestMemberRulesHoldForTheBuiltInRaft(t *testing.T) {
	for _, r := range rule.All() {
		if r.Area != rule.Membership {
			continue
		}
		var sum rule.Evidence
		for seed := range uint64(3) {
			sum.Add(&run(t, "rules/"+r.Name, seed+1, scenarios.Options{}).Rules[0])
		}
		require.Equal(t, rule.Held, sum.Outcome(), "%s: %s", r.Name, &sum)
		skipped := run(t, "rules/"+r.Name+":skip=membership,transfer", 1, scenarios.Options{}).Rules[0]
		want := rule.NotCheckable
		if r.Name == rule.Leases {
			want = rule.Partly
		}
		require.Equal(t, want, skipped.Outcome(), r.Name)
	}
}

func TestRequestIsMadeOnce(t *testing.T) {
	const led = "name: once\nduration: 4s\ntimeline:\n  - {at: 1ms, timeout: n1}\n  - "
	const isolated = "{during: 900ms..2s, partition: [[n1], rest]}\n  - "
	for _, row := range [][2]string{
		{"{at: 1s, remove: n3, once_at: leader}", "members: [n1, n2]"},
		{"{at: 1s, remove: n3, once_at: n2}", "members: [n1, n2, n3]"},
		{isolated + "{at: 1s, remove: n3, once_at: n1}", "members: [n1, n2, n3]"},
		{isolated + "{at: 1s, remove: n1}", "members: [n2, n3]"},
		{"{at: 1s, join: n4, once_at: n1}", "members: [n1, n2, n3, n4]"},
		{"{at: 1s, transfer: n3, once_at: n1}", "leader: n3"},
		{"{at: 1s, transfer: n3, once_at: n2}", "leader: n1"},
	} {
		text := led + row[0] + "\ncluster: {pre_vote: true, check_quorum: true}\nexpect: {" + row[1] + "}"
		f, err := scenarios.Parse("once.yaml", []byte(text))
		require.NoError(t, err)
		f, err = scenarios.Parse("formatted.yaml", script.Format(f.Scenario))
		require.NoError(t, err)
		r := f.Run(1, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", row[0], r.Line())
	}
	for _, row := range [][2]string{
		{"{at: 1s, crash: n1, once_at: n2}", "only with join"},
		{"{at: 1s, remove: n1, once_at: all}", "must be one node"},
		{"{at: 1s, join: {nodes: n4, instead_of: n1}, once_at: n2}", "plain request"},
	} {
		_, err := scenarios.Parse("once.yaml", []byte(led+row[0]))
		require.ErrorContains(t, err, row[1])
	}
}

func TestMemberRulesFollowEachOther(t *testing.T) {
	r := scenariotest.Play(t, "duration: 1s\nexpect: [{rule: only-voters}, {rule: members-in-logs}, audit]",
		scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}
