package mapping

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

func TestAppendInSeveralRecords(t *testing.T) {
	const head, tail = "\x08\x03\x10\x01\x18\x02\x20\x01", "\x50\x00\x58\x00"
	const whole = head + "\x3a\x04\x10\x01\x18\x01" + "\x3a\x04\x10\x01\x18\x02" + tail
	m := New(Options{})
	send := func(call uint64, data string) []*wire.Message {
		body := record.Value{Kind: record.Object, Fields: []record.Field{{Name: "data", Value: record.String(data)}}}
		messages, err := m.Map(Link{From: 2, To: 1}, &record.Record{Protocol: record.GRPC, Call: call, Body: body})
		require.NoError(t, err)
		return messages
	}
	send(1, whole)
	send(1, whole)
	for cut := len(head); cut < len(whole); cut++ {
		require.Empty(t, send(2, whole[:cut]), cut)
		require.Len(t, send(3, head+tail), 1, "another call is no continuation")
		require.Len(t, send(2, whole[cut:])[0].Entries, 2, cut)
	}
}
