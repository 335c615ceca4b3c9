package progress_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func TestMissedDeadlineHasTheClassOfItsOwnPeriod(t *testing.T) {
	const commits = "expect: [{during: 1100ms..2s, commits: '>= 100000'}]\n"
	const twoFailovers = "timeline: [{during: 1s..2s, crash: all}, {at: 3s, crash: leader}]\n"
	for text, want := range map[string]failure.StallClass{
		"expect: [{by: 10ms, leader: elected}]":                                    failure.StallNoCampaign,
		"expect: [{by: 10ms, leader: elected}]\ntimeline: [{at: 1ms, crash: all}]": failure.StallNoQuorum,

		commits: failure.StallUnderLeader,
		commits + "timeline: [{during: 1s..2s, crash: all}]": failure.StallNoQuorum,
		commits + "timeline: [{at: 1999ms, crash: leader}]":  failure.StallNoCampaign,
		commits + "timeline: [{at: 2s, crash: leader}]":      failure.StallUnderLeader,
		twoFailovers + "expect: [{failover: '< 10ms'}]":      failure.StallNoQuorum,
	} {
		r := scenariotest.Play(t, "duration: 5s\n"+text, scenarios.Options{})
		require.Equal(t, want, r.Fields.Stall, "%s\n%s", text, r.Line())
		require.Equal(t, want == failure.StallUnderLeader, r.Fields.Leader != raftdef.None, text)
	}
}
