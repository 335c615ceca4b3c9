package mapping

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

func TestUnusualNamesNeedFittingValues(t *testing.T) {
	const position = wire.HasIndex | wire.HasLogTerm
	rename := strings.NewReplacer("prev_log_index", "IndexBefore", "prev_log_term", "TermBefore",
		"leader_commit", "HighestCommitted").Replace
	for commit, want := range map[int]wire.Fields{3: position | wire.HasCommit, 70: position, 0: position} {
		heartbeat := rename(appendLine(3, commit, ""))
		m := learnFrom(t, nil, voteLine(2, 0, 0), rename(appendLine(0, 0, "abc")), idle, heartbeat, settled)
		require.NoError(t, m.VerifyFields())
		v, err := m.Vocabulary()
		require.NoError(t, err)
		require.Equal(t, want, feed(t, v.NewMapper(), record.HTTP, heartbeat)[0].Has&(position|wire.HasCommit), commit)
	}
}

func TestDeniedHeartbeatsAreNoRejections(t *testing.T) {
	const yes, no, entry = `"Term":1,"Success":true`, `"Term":1,"Success":false`, `{"Term":1}`
	for _, c := range []struct{ write, idle, want string }{{yes, no, "unknown"}, {yes, yes, "false"}, {no, no, "false"}} {
		m := New(Options{})
		feed(t, m, record.NetRPC, appendCall(0, entry, c.write)...)
		m.MarkIdle()
		feed(t, m, record.NetRPC, appendCall(1, "", c.idle)...)
		m.MarkSettled(1)
		v, err := m.Vocabulary()
		require.NoError(t, err)
		require.Equal(t, c.want, outcomeOfCall(t, v.NewMapper(), appendCall(1, "", no)), c)
		require.Equal(t, "false", outcomeOfCall(t, v.NewMapper(), appendCall(1, entry, no)), c)
	}
}

func TestUnusualOutcomesNeedTheLeadersConsent(t *testing.T) {
	for fields, want := range map[string]string{
		`"IsAgree":true,"Hint":0`:     "true",
		`"Disagree":false`:            "unknown",
		`"Alive":true`:                "unknown",
		`"IsAgree":true,"LogOK":true`: "unknown",
		`"AgreedIndex":1`:             "unknown",
	} {
		m, reply := New(Options{}), `"Term":1,`+fields
		feed(t, m, record.NetRPC, append(voteCall(reply), appendCall(0, `{"Term":1}`, reply)...)...)
		m.MarkIdle()
		feed(t, m, record.NetRPC, appendCall(1, "", reply)...)
		m.MarkSettled(1)
		require.NoError(t, m.VerifyFields())
		v, err := m.Vocabulary()
		require.NoError(t, err)
		require.Equal(t, want, outcomeOfCall(t, v.NewMapper(), voteCall(reply)), fields)
		require.Equal(t, want, outcomeOfCall(t, v.NewMapper(), appendCall(1, "", reply)), fields)
		for _, kind := range codedKinds {
			require.Equal(t, want == "true", v.Dialect().Fields[kind].All(wire.HasOK), fields)
		}
	}
}

func TestCandidateTermMustBeUnambiguous(t *testing.T) {
	for fields, want := range map[string]string{
		`"ElectionTerm":2`: "RequestVote term 2 last 5:t1", `"ElectionTerm":2,"NewTerm":3`: "", `"TailTerm":1`: "",
	} {
		line := `> R.RequestVote {"LogIndex":5,"LogTerm":1,` + fields + "}"
		require.Equal(t, want, show(feed(t, New(Options{}), record.NetRPC, line)), fields)
	}
}
