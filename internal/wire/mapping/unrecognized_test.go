package mapping

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// post maps a message that has no response, and returns its kind or 0.
func post(t *testing.T, m *Mapper, from, to raftdef.NodeID, method, body string) wire.Kind {
	t.Helper()
	value, err := record.ParseJSON([]byte(body))
	require.NoError(t, err)
	r := &record.Record{Protocol: record.JSON, Method: method, Body: value, OneWay: true}
	messages, err := m.Map(Link{From: from, To: to}, r)
	require.NoError(t, err)
	if len(messages) == 0 {
		return 0
	}
	return messages[0].Kind
}

// afterElection returns a mapper that has seen n1 win term 1.
func afterElection(t *testing.T, o Options) *Mapper {
	t.Helper()
	m := New(o)
	post(t, m, 1, 2, "RequestVote", `{"term": 1}`)
	post(t, m, 2, 1, "RequestVoteReply", `{"term": 1, "voteGranted": true}`)
	return m
}

func TestHeartbeatWithoutALeadersName(t *testing.T) {
	const first, second = `{"term": 1, "server": "a"}`, `{"term": 2, "server": "b"}`
	later := func(m *Mapper) wire.Kind {
		v, err := m.Vocabulary()
		require.NoError(t, err)
		return post(t, v.NewMapper(), 3, 1, "Heartbeat", second)
	}
	m := afterElection(t, Options{})
	require.Zero(t, later(m), "no heartbeat has been seen")
	require.Equal(t, wire.Heartbeat, post(t, m, 1, 2, "Heartbeat", first))
	require.Equal(t, wire.Heartbeat, later(m))

	post(t, m, 2, 1, "RequestVote", `{"term": 2}`)
	require.Zero(t, post(t, m, 2, 1, "Heartbeat", second), "n2 has no vote")
	require.Zero(t, post(t, m, 3, 1, "Heartbeat", first), "n3 follows")
	require.Zero(t, post(t, m, 1, 2, "Heartbeat", first))
	require.Zero(t, later(m))
}

func TestSuggestedLineDecodesTheMessage(t *testing.T) {
	line := regexp.MustCompile(`wire: {fields: {(\w+): "?(\w+)"?}}`)
	for _, c := range []struct {
		method, body string
		want         wire.Kind
	}{
		{"Ping", `{"term": 1, "server": "a"}`, wire.Heartbeat},
		{"LeaderStatus", `{"term": 1, "peers": []}`, wire.Heartbeat},
		{"Push", `{"term": 1, "items": []}`, wire.Append},
		{"Canvass", `{"term": 2, "lastLogIndex": 4}`, wire.PreVote},
		{"Done", `{"term": 1, "success": true}`, wire.AppendReply},
		{"", `{"type": "Pulse", "term": 1}`, wire.Heartbeat},
		{"AppendEntries", `{"round": 1}`, wire.Append},
	} {
		m := afterElection(t, Options{})
		require.Zero(t, post(t, m, 1, 2, c.method, c.body))
		require.Len(t, m.Unclassified(), 1, c.body)
		match := line.FindStringSubmatch(m.Unclassified()[0])
		require.NotNil(t, match, m.Unclassified())
		pasted := afterElection(t, Options{Fields: map[string]string{match[1]: match[2]}})
		require.Equal(t, c.want, post(t, pasted, 1, 2, c.method, c.body), match[0])
	}
}

func TestWhichMessagesLeaveAGap(t *testing.T) {
	var skips []wire.Skip
	m := afterElection(t, Options{OnUnclassified: func(s wire.Skip) { skips = append(skips, s) }})
	post(t, m, 2, 3, "Gossip", `{"term": 1}`)
	post(t, m, 2, 1, "Report", `{"term": 1, "lastLogIndex": 4}`)
	post(t, m, 1, 2, "Push", `{"term": 1, "items": []}`)
	m.MarkSettled(0)
	skips = nil
	post(t, m, 2, 3, "Gossip", `{"term": 1}`)
	post(t, m, 2, 1, "Put", `{"key": "a"}`)
	post(t, m, 2, 1, "Report", `{"term": 1, "lastLogIndex": 4}`)
	require.Empty(t, skips)

	post(t, m, 1, 2, "Push", `{"term": 1, "items": []}`)
	post(t, m, 1, 3, "Nudge", `{"term": 1}`)
	require.Len(t, skips, 2)
	require.False(t, skips[0].OnlyTimers)
	require.True(t, skips[1].OnlyTimers)
	require.Contains(t, skips[1].Clause, "n1 sent n3 a message that raftsim cannot classify: Nudge {term}")
}

func TestMethodOfAnEnvelopeCarriesMessages(t *testing.T) {
	m := New(Options{})
	require.Equal(t, wire.Vote, post(t, m, 1, 2, "/Node/Send", `{"requestVote": {"term": 1}}`))
	post(t, m, 1, 2, "/Node/Put", `{"key": "a"}`)
	v, err := m.Vocabulary()
	require.NoError(t, err)
	require.True(t, v.Carries("/Node/Send"))
	require.False(t, v.Carries("/Node/Put"))
}
