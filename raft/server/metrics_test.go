package server

import (
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMetricsBeyondLoopbackWarn(t *testing.T) {
	for address, warns := range map[string]bool{
		"127.0.0.2:9101": false, "[::1]:9101": false, "[::]:9101": true, "0.0.0.0:9101": true, "192.0.2.1:9101": true,
	} {
		var out strings.Builder
		s := &Server{cfg: Config{ID: 1, Log: slog.New(NewTextHandler(&out, slog.LevelWarn))}}
		s.warnOfExposedMetrics(net.TCPAddrFromAddrPort(netip.MustParseAddrPort(address)))
		require.Equal(t, warns, strings.Contains(out.String(), "warn: Node n1 serves metrics on "+address), address)
	}
}
