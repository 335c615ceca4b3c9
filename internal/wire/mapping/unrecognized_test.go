package mapping

import (
	"regexp"
	"strings"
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
	require.Contains(t, skips[1].Reason, "raftsim cannot classify the message Nudge {term}")
}

const firstAppend = `{"term": 1, "leaderId": "n1", "prevLogIndex": 0, "prevLogTerm": 0, "leaderCommit": 0,
	"entries": [{"term": 1, "command": {"key": "a"}}]}`

// afterStartUp returns the mapper of a run, and its reports. n1 has led term 1 and replicated an entry.
func afterStartUp(t *testing.T, o Options) (*Mapper, *[]wire.Skip) {
	t.Helper()
	learner := afterElection(t, o)
	post(t, learner, 1, 2, "/append_entries", firstAppend)
	post(t, learner, 2, 1, "AppendEntriesReply", `{"term": 1, "success": true}`)
	v, err := learner.Vocabulary()
	require.NoError(t, err)
	skips := new([]wire.Skip)
	o.OnUnclassified = func(s wire.Skip) { *skips = append(*skips, s) }
	m := v.Learned().NewMapper(o)
	require.Equal(t, wire.Append, post(t, m, 1, 2, "/append_entries", firstAppend))
	return m, skips
}

func TestMessageStandsOnlyForAMissingKind(t *testing.T) {
	const chunk = `{"term": 1, "data": "c3RhdGUgb2YgdGhlIG1hY2hpbmU="}`
	for _, c := range []struct {
		from         raftdef.NodeID
		method, body string
		// key is that of the line that dismisses the message, or "" if it leaves no gap.
		key string
	}{
		{2, "/who_leads", `{"term": 1, "known": ["n2"]}`, "heartbeat"},
		{2, "/gossip", `{"term": 1, "peers": [{"id": "n3", "term": 1}]}`, "heartbeat"},
		{2, "/gossip", `{"term": 1, "lastLogIndex": 4}`, "heartbeat"},
		{2, "/health", `{"term": 1, "ok": true}`, "heartbeat"},
		{1, "/health", `{"term": 1, "state": "leader"}`, "heartbeat"},
		{2, "/metrics", chunk, "heartbeat"},
		{1, "/transfer", chunk, "install_snapshot"},
		{1, "/transfer", `{"term": 1, "snapshotIndex": 4, "data": ""}`, "install_snapshot"},
		{1, "/sync", `{"term": 1, "upTo": 42, "ofTerm": 1, "store": {"a": "b"}}`, "install_snapshot"},
		{1, "/sync", `{"term": 1, "image": {"at": 42, "ofTerm": 1, "kv": {}}}`, "install_snapshot"},
		{2, "/sync", `{"term": 1, "upTo": 42, "ofTerm": 1, "store": {"a": "b"}}`, "heartbeat"},
		{1, "/load", `{"term": 1, "queued": 42, "clients": 1}`, "heartbeat"},
		{1, "/load", `{"term": 1, "queued": 42, "clients": 2, "peers": ["n2"]}`, "heartbeat"},
		{1, "/load", `{"term": 1, "queued": 42, "clients": 0, "peers": ["n2"]}`, "heartbeat"},
		{1, "/load", `{"term": 1, "clients": 1, "peers": ["n2"]}`, "heartbeat"},
		{1, "/load", `{"term": 1, "leaderId": 1, "queued": 42, "peers": ["n2"]}`, "heartbeat"},
		{1, "/push", `{"term": 1, "entries": [{"op": "put"}]}`, "append_entries"},
		{1, "/push", `{"term": 1, "items": [{"term": 1, "command": {}}]}`, "append_entries"},
		{1, "/push", `{"term": 1, "prevLogIndex": 1}`, "append_entries"},
		{1, "/replicate", `{"prevLogIndex": 1}`, "append_entries"},
		{2, "/append", `{"key": "a", "entries": ["b"]}`, ""},
		{2, "/append", `{"term": 1, "key": "a"}`, ""},
		{2, "/kv", `{"op": "append", "key": "a"}`, ""},
		{2, "/vote", `{"poll": "a"}`, ""},
	} {
		m, skips := afterStartUp(t, Options{})
		require.Zero(t, post(t, m, c.from, 3, c.method, c.body), c)
		if c.key == "" {
			require.Empty(t, *skips, c)
			continue
		}
		require.Len(t, *skips, 1, c)
		require.Equal(t, c.key == "heartbeat", (*skips)[0].OnlyTimers, c)
		require.Contains(t, (*skips)[0].Dismissal, "`wire: {fields: {"+c.key+": none}}`", c)
		if c.from == 2 && !strings.Contains(c.body, "lastLogIndex") {
			require.NotContains(t, (*skips)[0].Reason, "add", "no line may take a follower's message for a leader's")
		}

		m, skips = afterStartUp(t, Options{Fields: map[string]string{c.key: none}})
		require.Zero(t, post(t, m, c.from, 3, c.method, c.body), c)
		require.Empty(t, *skips, c)
	}
}

func TestDecodedKindIsNoLongerMissing(t *testing.T) {
	var skips []wire.Skip
	m := afterElection(t, Options{OnUnclassified: func(s wire.Skip) { skips = append(skips, s) }})
	const gossip = `{"term": 1, "known": ["n2"]}`
	post(t, m, 2, 3, "/gossip", gossip)
	post(t, m, 1, 2, "/append_entries", firstAppend)
	post(t, m, 2, 3, "/gossip", gossip)
	require.Equal(t, wire.Heartbeat, post(t, m, 1, 2, "/heartbeat", `{"term": 1, "leader": "n1"}`))
	post(t, m, 2, 3, "/gossip", gossip)
	require.Len(t, skips, 2)
	require.False(t, skips[0].OnlyTimers)
	require.True(t, skips[1].OnlyTimers)
	require.Empty(t, m.Unclassified())
}

func TestDismissalLeavesOtherKinds(t *testing.T) {
	m, skips := afterStartUp(t, Options{Fields: map[string]string{"heartbeat": none}})
	require.Zero(t, post(t, m, 2, 3, "/heartbeat", `{"term": 1, "leader": "n1"}`))
	require.Empty(t, *skips)
	post(t, m, 1, 3, "/push", `{"term": 1, "prevLogIndex": 1}`)
	require.Len(t, *skips, 1)
}

func TestDismissalKeepsDecodedHeartbeats(t *testing.T) {
	run := func(fields map[string]string) []wire.Skip {
		m, skips := afterStartUp(t, Options{Fields: fields})
		require.Equal(t, wire.Heartbeat, post(t, m, 1, 2, "/heartbeat", `{"term": 1, "leader": "n1"}`))
		require.Zero(t, post(t, m, 2, 3, "/hello", `{"term": 1, "lastLogIndex": 4}`))
		return *skips
	}
	skips := run(nil)
	require.Len(t, skips, 1)
	require.Contains(t, skips[0].Dismissal, "{pre_vote: none}")
	require.Empty(t, run(map[string]string{"pre_vote": none}))
}

func TestLeaderForwardsNoRequest(t *testing.T) {
	const body = `{"term": 1, "leaderId": "n1"}`
	m, _ := afterStartUp(t, Options{})
	require.Zero(t, post(t, m, 2, 1, "/append", body))
	require.Equal(t, wire.Append, post(t, m, 1, 2, "/append", body))
}

func TestSecondMethodForEntriesIsDecoded(t *testing.T) {
	m, _ := afterStartUp(t, Options{ClientPaths: []string{"/log"}})
	require.Equal(t, wire.Append, post(t, m, 1, 3, "/replicate", `{"term": 1, "entries": []}`))
	require.Equal(t, wire.Append, post(t, m, 1, 3, "/replicate", `{"term": 1}`), "it has carried an append")
	require.Equal(t, wire.Append, post(t, m, 1, 3, "/log", firstAppend), "clients and nodes may share a URL")
}

func TestClientsRequestIsNeverRafts(t *testing.T) {
	m, skips := afterStartUp(t, Options{ClientPaths: []string{"/kv/*/snapshot", "/log", "/put"}})
	for _, method := range []string{"/kv/k1/snapshot", "/log", "/put"} {
		require.Zero(t, post(t, m, 2, 1, method, `{"term": 1, "entries": [{"key": "a"}]}`), method)
	}
	for _, c := range []struct {
		from   raftdef.NodeID
		method string
		rafts  bool
	}{
		{2, "/kv/k1/snapshot", false}, {1, "/log", false}, {2, "/kv/k1/append", false},
		{1, "/replicate", true}, {2, "/append_entries", true}, {1, "/snapshot", true},
	} {
		r := &record.Record{Protocol: record.HTTP, Method: c.method, Call: 1, Problem: "the body is not JSON"}
		_, err := m.Map(Link{From: c.from, To: 3}, r)
		require.Equal(t, c.rafts, err != nil, c)
	}
	require.Empty(t, *skips)
}

func TestListOfPeersHoldsNoEntries(t *testing.T) {
	for body, want := range map[string]bool{
		`{"peers": [{"id": "n1", "term": 1}]}`:     false,
		`{"missing": [{"command": 1, "term": 1}]}`: true,
		`{"log": [{"op": "put", "term": 1}]}`:      true,
	} {
		m, _ := afterStartUp(t, Options{})
		post(t, m, 1, 3, "/share", body)
		require.Equal(t, want, len(m.sideFed) > 0, body)
	}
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
