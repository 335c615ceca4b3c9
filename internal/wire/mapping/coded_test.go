package mapping

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

func voteCall(reply string) []string {
	return []string{
		`> R.RequestVote {"Term":1,"CandidateId":2,"LastLogIndex":0,"LastLogTerm":0}`, "< R.RequestVote {" + reply + "}",
	}
}

func appendCall(previous int, entries, reply string) []string {
	const request = `> R.AppendEntries {"Term":1,"PrevLogIndex":%d,"PrevLogTerm":%[1]d,"Entries":[%s],"LeaderCommit":0}`
	return []string{fmt.Sprintf(request, previous, entries), "< R.AppendEntries {" + reply + "}"}
}

func outcomeOfCall(t *testing.T, m *Mapper, call []string) string {
	switch messages := feed(t, m, record.NetRPC, call...); {
	case len(messages) < 2:
		return "lost"
	case !messages[1].Has.All(wire.HasOK):
		return "unknown"
	default:
		return fmt.Sprint(messages[1].OK)
	}
}

func TestOutcomesWithoutLearning(t *testing.T) {
	for reply, want := range map[string]string{
		`"Term":1,"VotedFor":2`:                      "true",
		`"Term":1,"VotedFor":1`:                      "false",
		`"Term":2,"VotedFor":2`:                      "false",
		`"Term":1,"VotedFor":2,"VoteState":3`:        "unknown",
		`"Term":0,"VotedFor":2`:                      "unknown",
		`"Term":1,"VotedFor":2,"Agrees":false`:       "unknown",
		`"Term":0,"VoteGranted":false,"Abort":true`:  "lost",
		`"Term":0,"VoteGranted":false,"Abort":false`: "false",
		`"Term":2,"VoteGranted":false,"Abort":true`:  "false",
	} {
		require.Equal(t, want, outcomeOfCall(t, New(Options{}), voteCall(reply)), reply)
	}
}

func TestCodesAreLearnedFromTheirEffects(t *testing.T) {
	for _, c := range []struct{ first, idle, later, vote, append string }{
		{`"State":0`, `"State":0`, `"Term":1,"State":0`, "true", "true"},
		{`"State":0`, `"State":0`, `"Term":1,"State":3`, "unknown", "unknown"},
		{`"State":0`, `"State":0`, `"Term":2,"State":0`, "false", "false"},
		{`"Err":"OK"`, `"Err":"OK"`, `"Term":1,"Err":"OK"`, "true", "true"},
		{`"Err":"OK"`, `"Err":"OK"`, `"Term":1,"Err":"OK","Hint":4`, "unknown", "unknown"},
		{`"Result":7,"Next":1`, `"Result":7,"Next":3`, `"Term":1,"Result":7,"Next":9`, "true", "true"},
		{`"Status":0,"Next":1`, `"Status":0,"Next":3`, `"Term":1,"Status":0,"Next":9`, "unknown", "unknown"},
		{`"Zone":5`, `"Zone":5`, `"Term":1,"Zone":5`, "unknown", "unknown"},
		{`"Accept":2`, `"Accept":2`, `"Term":1,"Accept":2`, "unknown", "true"}, // 2 is the candidate
	} {
		m := New(Options{})
		feed(t, m, record.NetRPC, voteCall(`"Term":1,`+c.first)...)
		feed(t, m, record.NetRPC, appendCall(0, `{"Term":1}`, `"Term":1,`+c.first)...)
		m.MarkIdle()
		feed(t, m, record.NetRPC, appendCall(1, "", `"Term":1,`+c.idle)...)
		m.MarkSettled(1)
		v, err := m.Vocabulary()
		require.NoError(t, err)
		stored, err := json.Marshal(new(v.Learned()))
		require.NoError(t, err)
		var learned Learned
		require.NoError(t, json.Unmarshal(stored, &learned))
		require.Equal(t, c.vote, outcomeOfCall(t, learned.NewMapper(Options{}), voteCall(c.later)), c)
		require.Equal(t, c.append, outcomeOfCall(t, learned.NewMapper(Options{}), appendCall(1, "", c.later)), c)
	}
}

func TestDeferredSnapshotIsNotAcknowledged(t *testing.T) {
	call := []string{`> R.InstallSnapshot {"Term":1}`, `< R.InstallSnapshot {"Term":1,"Success":true}`}
	require.Equal(t, "true", outcomeOfCall(t, New(Options{}), call))
	require.Equal(t, "unknown", outcomeOfCall(t, New(Options{DefersSnapshots: true}), call))
}
