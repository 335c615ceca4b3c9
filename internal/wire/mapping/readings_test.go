package mapping

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/record"
)

const voteMessage, appendMessage, snapshotMessage = "pb.RequestVoteArgs", "pb.AppendEntriesArgs", "pb.SnapshotArgs"

// chosen returns the message that a mapper chooses for a body that fits some, or "".
func chosen(m *Mapper, url string, fitting ...string) string {
	var readings []record.Reading
	for _, name := range fitting {
		field := record.Field{Name: "term", Value: record.Integer(1)}
		if name == "pb.JoinRequest" {
			field.Name = "port"
		}
		body := record.Value{Kind: record.Object, Fields: []record.Field{field}}
		readings = append(readings, record.Reading{Message: name, Body: body})
	}
	if i := m.Choose(url, readings); i >= 0 {
		return fitting[i]
	}
	return ""
}

func TestURLIsAHint(t *testing.T) {
	m := New(Options{Fields: map[string]string{"append_entries": "push"}})
	for url, want := range map[string]string{
		"/pre_vote": voteMessage, "/heartbeat": appendMessage, "/raft/push": appendMessage,
		"/send_snapshot": snapshotMessage, "/forward": "", "/timeout_now": "",
	} {
		require.Equal(t, want, chosen(m, url, "pb.Entry", snapshotMessage, appendMessage, voteMessage), url)
	}
	require.NoError(t, m.missed)
}

func TestBodiesDecideWithoutAHint(t *testing.T) {
	all, routes := []string{appendMessage, voteMessage, snapshotMessage}, map[string]string{}
	m := New(Options{OnRoute: func(url, message string) { routes[url] = message }})
	require.Equal(t, voteMessage, chosen(m, "/a", all...), "a cluster begins with an election")
	require.Empty(t, chosen(m, "/join", voteMessage, "pb.JoinRequest"))
	require.NoError(t, m.missed, "that request need not be Raft's")

	require.Empty(t, chosen(m, "/b", all...))
	require.Equal(t, appendMessage, chosen(m, "/b", appendMessage, "pb.Entry"))
	require.Equal(t, appendMessage, chosen(m, "/b", all...))
	_, err := m.Vocabulary()
	require.ErrorContains(t, err, "/b fits", "a message has been missed")
	require.Equal(t, map[string]string{"/a": voteMessage, "/b": appendMessage}, routes)

	later := Learned{}.NewMapper(Options{Routes: routes})
	require.Equal(t, appendMessage, chosen(later, "/b", all...))
	require.Empty(t, chosen(later, "/c", all...))
	_, err = later.Map(Link{From: 1, To: 2}, &record.Record{Method: "/c", Problem: "the body is not JSON"})
	require.ErrorContains(t, err, "`wire: {fields: {request_vote: ")
}
