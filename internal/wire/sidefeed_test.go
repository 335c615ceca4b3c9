package wire_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/internal/wire/mapping"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

func TestEntriesMayArriveInAnotherRPC(t *testing.T) {
	violations := func(fetched string) (codes []string) {
		mapper := mapping.New(mapping.Options{})
		checker := check.New(check.Config{
			Voters: 3, Dialect: &wire.Dialect{},
			Report: func(k *failure.Kind, _ failure.Fields, _ ...raftdef.NodeID) { codes = append(codes, k.Code) },
		})
		var event uint64
		exchange := func(link mapping.Link, method, request, reply string) {
			for i, text := range []string{request, reply} {
				body, err := record.ParseJSON([]byte(text))
				require.NoError(t, err)
				r := &record.Record{Protocol: record.HTTP, Method: method, Reply: i == 1, Body: body}
				messages, err := mapper.Map(link, r)
				require.NoError(t, err)
				for _, m := range messages {
					event++
					checker.Dialect.Normalize(m)
					checker.Sent(event, m)
					checker.Delivered(event, m)
				}
				link.From, link.To = link.To, link.From
			}
		}
		exchange(mapping.Link{Conn: 1, From: 2, To: 1}, "/sync-log", `{"fromIndex": 1}`, `{"log": [`+fetched+`]}`)
		exchange(mapping.Link{Conn: 2, From: 1, To: 2}, "/append-entries",
			`{"term": 1, "prevLogIndex": 1, "prevLogTerm": 1, "entries": [{"term": 1}], "leaderCommit": 0}`,
			`{"term": 1, "success": true}`)
		return codes
	}
	require.Equal(t, []string{"accepted-without-previous"}, violations(""), "n2 cannot have entry 1")
	require.Empty(t, violations(`{"term": 1, "command": "a"}`))
}
