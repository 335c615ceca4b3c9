package framing

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/record"
)

func TestDatagram(t *testing.T) {
	for data, want := range map[string][]string{
		`{"term": 7}`:                      {""},
		"{\"term\": 7}\n\x00\x00\x00":      {""},
		`VOTE {"term": 7}`:                 {"VOTE"},
		"\x00\x00\x00\x0b{\"term\": 7}":    {""},
		"A|{\"term\": 7}\nB|{\"term\": 7}": {"A", "B"},
	} {
		records, err := Datagram([]byte(data))
		require.NoError(t, err, data)
		var methods []string
		for _, r := range records {
			require.Equal(t, record.Datagram, r.Protocol)
			require.Equal(t, record.Integer(7), r.Body.Get("term"))
			methods = append(methods, r.Method)
		}
		require.Equal(t, want, methods, data)
	}
	for _, data := range []string{"", "PING", "\x81\xa4term\x07"} {
		_, err := Datagram([]byte(data))
		require.ErrorIs(t, err, ErrUnknownProtocol, data)
	}
	for _, data := range []string{`{"term": 7, "entries": [`, `{"term": seven}`} {
		_, err := Datagram([]byte(data))
		require.Error(t, err, data)
		require.NotErrorIs(t, err, ErrUnknownProtocol, data)
	}
}

func FuzzDatagram(f *testing.F) {
	f.Add([]byte("VOTE {\"term\": 7}\n{\"a\": [1]}\x00"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if records, err := Datagram(data); err != nil {
			require.Empty(t, records)
		}
	})
}
