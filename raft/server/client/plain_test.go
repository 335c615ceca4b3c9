package client_test

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/server/client"
)

func TestPlainSuggestsTLSHoweverTheNodeClosesTheConnection(t *testing.T) {
	const sockets = "tcp 127.0.0.1:4000->127.0.0.1:7000"
	for text, suggests := range map[string]bool{
		"error reading server preface: EOF":                                                      true,
		"error reading server preface: connection reset by peer":                                 true,
		"error reading server preface: read " + sockets + ": read: connection reset by peer":     true,
		"transport: failed to write client preface: write " + sockets + ": write: broken pipe":   true,
		"write " + sockets + ": write: broken pipe":                                              true,
		"error reading server preface: read " + sockets + ": i/o timeout":                        false,
		"error reading from server: read " + sockets + ": read: connection reset by peer":        false,
		"transport: Error while dialing: dial tcp 127.0.0.1:7000: connect: connection refused":   false,
		"transport: authentication handshake failed: read " + sockets + ": read: connection EOF": false,
	} {
		plain := client.Plain("connection error: desc = " + strconv.Quote(text))
		if suggests {
			require.Contains(t, plain, "may require TLS", text)
		} else {
			require.NotContains(t, plain, "TLS", text)
		}
	}
}
