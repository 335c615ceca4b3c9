// Package dial gives the lookup of a host name a time limit of its own. The handshakes of raftd's connections have
// short limits, and every attempt starts its lookup again, so a slow name server would otherwise fail them all.
package dial

import (
	"context"
	"net"
	"net/netip"
	"time"

	"google.golang.org/grpc"
)

const (
	// lookupTimeout outlasts silent name servers, for each of which a resolver waits 5 seconds.
	lookupTimeout = 20 * time.Second
	// minHandshake is the shortest limit for TCP's handshake. It covers the first retransmission, after one second.
	minHandshake = 1250 * time.Millisecond
)

// Timeout returns the limit of a whole connection attempt, given the limit of its handshakes.
func Timeout(address string, handshakes time.Duration) time.Duration {
	host, _, err := net.SplitHostPort(address)
	if _, notIP := netip.ParseAddr(host); err == nil && notIP != nil {
		return lookupTimeout + handshakes
	}
	return handshakes
}

// WithTCPTimeout limits TCP's handshake, but not the lookup. A host's addresses share the limit. Without one, the
// kernel's backoff would delay reconnecting after a partition.
func WithTCPTimeout(limit time.Duration) grpc.DialOption {
	return grpc.WithContextDialer(func(ctx context.Context, address string) (conn net.Conn, err error) {
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			return nil, err
		}
		ips, err := net.DefaultResolver.LookupHost(ctx, host)
		for _, ip := range ips {
			dialer := net.Dialer{Timeout: max(minHandshake, limit/time.Duration(len(ips)))}
			if conn, err = dialer.DialContext(ctx, "tcp", net.JoinHostPort(ip, port)); err == nil {
				break
			}
		}
		return conn, err
	})
}
