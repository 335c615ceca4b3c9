package subject_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

var membershipTests = []string{
	"rules/members-in-logs", "rules/members-in-snapshots", "rules/one-change", "rules/only-voters", "membership-churn",
}

// firstFailure runs some tests with the first seeds, and returns the first result that is no pass, or nil.
func firstFailure(t *testing.T, s subject.Stepped[*paperMessage], seeds uint64, tests ...string) *scenarios.Result {
	t.Helper()
	under := s.Subject()
	for seed := uint64(1); seed <= seeds; seed++ {
		for _, test := range tests {
			file, err := scenarios.Load(test)
			require.NoError(t, err)
			if r := file.Run(seed, scenarios.Options{Subject: under}); r.Verdict != scenarios.Pass {
				return &r
			}
		}
	}
	return nil
}

func TestCoreThatUsesMembersOnAppendPasses(t *testing.T) {
	for _, habits := range []string{"", "joint", "repeats-members"} {
		if r := firstFailure(t, paper(habits), 2, membershipTests...); r != nil {
			t.Errorf("%q: %s", habits, r.Line())
		}
	}
}

func TestDeclarationsHideNoBug(t *testing.T) {
	for bug, c := range map[string]struct{ test, code string }{
		"keeps-truncated-change":  {"rules/members-in-logs", "majority|minority"},
		"boot-ignores-changes":    {"rules/members-in-logs", "majority|minority"},
		"install-ignores-members": {"rules/members-in-snapshots", "majority|minority"},
		"overlapping-changes":     {"rules/one-change", "concurrent-change"},
		"changes-at-once":         {"rules/one-change", "change-before-first-commit"},
		"joint,ignores-outgoing":  {"rules/one-change", "joint-majority"},
		"reads-unconfirmed":       {"rules/fresh-reads", "read"},
		"reads-before-commit":     {"fuzz", "read"},
	} {
		r := firstFailure(t, paper(strings.Split(bug, ",")...), 400, c.test)
		require.NotNil(t, r, bug)
		require.Regexp(t, c.code, r.Code, bug)
	}
}

func TestFailureNamesTheOtherMembershipRule(t *testing.T) {
	undeclared := paper()
	undeclared.MembersOnAppend = nil
	require.Contains(t, firstFailure(t, undeclared, 20, membershipTests...).Fields.ByDesign, "set MembersOnAppend")
	require.Contains(t, firstFailure(t, paper("on-commit"), 20, membershipTests...).Fields.ByDesign,
		"remove MembersOnAppend")
	require.NotContains(t, firstFailure(t, paper("install-ignores-members"), 20, membershipTests...).Fields.ByDesign,
		"MembersOnAppend", "no change is pending")
}

func TestUnreadableMembersFailTheRun(t *testing.T) {
	s := paper()
	s.MembersOnAppend = func(m subject.Members, _ raftdef.Entry) (subject.Members, error) {
		return m, errors.New("bad entry")
	}
	require.Regexp(t, `MembersOnAppend of entry \d+: bad entry`, firstFailure(t, s, 1, "membership-churn").Detail)
}

func TestFollowerRefusesReadsOnlyIfDeclared(t *testing.T) {
	file, err := scenarios.Parse("reads.yaml", []byte(`
name: reads
duration: 1s
cluster: {reads: index}
expect: [{always: safety}, {interrupt: read}]`))
	require.NoError(t, err)
	s := paper()
	r := file.Run(1, scenarios.Options{Subject: s.Subject()})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())

	s.LeaderOnlyReads = false
	r = file.Run(1, scenarios.Options{Subject: s.Subject()})
	require.Equal(t, "follower-ignores-reads", r.Code, r.Line())
	require.Contains(t, r.Fields.ByDesign, "set LeaderOnlyReads")
}
