package mapping

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

func TestListsAreDecodedOrShown(t *testing.T) {
	mapList := func(m *Mapper, body string) []*wire.Message {
		value, err := record.ParseJSON([]byte(body))
		require.NoError(t, err)
		messages, err := m.Map(Link{From: 1, To: 2}, &record.Record{Protocol: record.JSON, Method: "/", Body: value})
		require.NoError(t, err)
		return messages
	}
	messages := mapList(New(Options{}), `["n1", "RequestVote", {"term": 2, "last_log_index": 3, "last_log_term": 1}]`)
	require.Len(t, messages, 1)
	require.Equal(t, "RequestVote term 2 last 3:t1", messages[0].String())

	m := New(Options{})
	require.Empty(t, mapList(m, `["RequestVote", 2, 3, 1]`))
	_, err := m.Vocabulary()
	require.ErrorContains(t, err, `["RequestVote", 2, 3, 1]; if it is Raft's, name its elements in a wire.decoder`)
}
