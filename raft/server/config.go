package server

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/raft"
	"raftsim/raft/kv"
)

// Config configures a server.
type Config struct {
	// ID identifies the node.
	ID raft.NodeID
	// Cluster is the cluster name, 1 to 64 bytes long. Peers with a different name are rejected.
	Cluster string
	// Data is the data directory. It is created if necessary.
	Data string
	// Listen is the host:port for peers and clients. Port 0 picks a free port.
	Listen string
	// Advertise is the host:port at which other nodes reach this one. It defaults to the listen address, or to the
	// node's entry in Peers if it listens on all interfaces.
	Advertise string
	// Peers maps the initial members, including this node, to their addresses. With Join, it lists any existing
	// members.
	Peers map[raft.NodeID]string
	// Join makes a node with an empty data directory join the cluster of Peers instead of bootstrapping one.
	Join bool

	// Timeouts are as in [raft.Config].
	Timeouts raft.Timeouts
	// BatchDelay is as in replica.Options: 0 means 5 ms, and a negative value turns batching off.
	BatchDelay time.Duration
	// Lease and ClockDriftPPM are as in [raft.Config]. With a zero Lease, reads use ReadIndex. Do not use leases on
	// machines that suspend: the clock stops, so a resumed leader may serve stale reads for one lease period.
	Lease         time.Duration
	ClockDriftPPM uint64
	// SnapshotEvery and SnapshotKeep are as in replica.Options.
	SnapshotEvery, SnapshotKeep int
	// SessionTTL and MaxSessions are as in replica.Options.
	SessionTTL  time.Duration
	MaxSessions int
	// SegmentBytes is the approximate size of a log segment.
	SegmentBytes int64

	// TLS holds the certificate paths, or is nil for plaintext.
	TLS *TLSFiles
	// Insecure lets a node without TLS listen on other interfaces than loopback.
	Insecure bool
	// MaxConnections limits open client connections, and MaxRequests pending client requests. The defaults are 1,024
	// and 16,384.
	MaxConnections, MaxRequests int
	// RequestTimeout is the time after which a pending request returns an unknown outcome. The default is 10 s.
	RequestTimeout time.Duration
	// Metrics is the host:port of the Prometheus endpoint; "" disables it.
	Metrics string
	// TestControl enables the Control service for tests. Test holds test-only options and requires TestControl.
	TestControl bool
	Test        TestOptions
	// Version is the program version that the node reports.
	Version string
	// Log is the node's logger.
	Log *slog.Logger
}

// Size limits on incoming data, in bytes.
const (
	// MaxMessage limits one gRPC message.
	MaxMessage = 8 << 20
	// maxAnswer is for the value that one answer carries.
	maxAnswer = MaxMessage - 64<<10
	// The store makes no value that does not fit.
	_ = uint(maxAnswer - kv.MaxAppended)
	// maxParcel is about how much of Raft's messages goes into one parcel; one message always fits.
	maxParcel = 1 << 20
	// maxUnanswered limits the large requests in progress. Further ones wait, which slows their clients. It is below
	// the core's limit for uncommitted entries, whose refusal would make clients send their values again.
	maxUnanswered = 32 << 20
	// largeRequest is the size from which a request counts for maxUnanswered. MaxRequests bounds the smaller ones.
	largeRequest = 4 << 10
	// snapshotBytes is replica.Options.SnapshotBytes. The log is held in memory.
	snapshotBytes = 64 << 20
)

// Check validates the configuration without using the disk or the network. New calls it.
func (c *Config) Check() error {
	d := *c
	return d.fill()
}

// fill puts defaults where nothing is said, and says what is wrong with the rest.
func (c *Config) fill() error {
	if err := checkSystem(); err != nil {
		return err
	}
	if c.MaxConnections == 0 {
		c.MaxConnections = 1024
	}
	if c.MaxRequests == 0 {
		c.MaxRequests = 16384
	}
	if c.RequestTimeout == 0 {
		c.RequestTimeout = 10 * time.Second
	}
	if c.SegmentBytes == 0 {
		c.SegmentBytes = 16 << 20
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	switch {
	case c.ID == raft.None:
		return errors.New("--id is required, for example --id n1")
	case c.Cluster == "" || len(c.Cluster) > 64:
		return fmt.Errorf("the cluster name has %d bytes, want 1 to 64", len(c.Cluster))
	case c.Data == "":
		return errors.New("--data is required")
	case c.MaxConnections < 1 || c.MaxRequests < 1 || c.RequestTimeout < 0:
		return errors.New("limits must be positive")
	case c.SnapshotEvery < 0 || c.SnapshotKeep < 0:
		return errors.New("entry counts cannot be negative")
	case !c.TestControl && c.Test != (TestOptions{}):
		return errors.New("test options require --test-control")
	case c.SessionTTL < 0 || c.MaxSessions < 0:
		return errors.New("session limits cannot be negative")
	}
	switch t := c.Timeouts; {
	case t.ElectionMin <= 0 || t.Heartbeat <= 0 || t.ElectionMax < t.ElectionMin:
		return fmt.Errorf("timeouts must be positive and ranges ascending, got election %v..%v, heartbeat %v",
			t.ElectionMin, t.ElectionMax, t.Heartbeat)
	case t.Heartbeat >= t.ElectionMin:
		return fmt.Errorf("the heartbeat interval (%v) must be shorter than the election timeout (%v)",
			t.Heartbeat, t.ElectionMin)
	case c.Lease < 0 || c.ClockDriftPPM >= 1_000_000:
		return fmt.Errorf("invalid lease of %v with a clock drift of %d parts per million", c.Lease, c.ClockDriftPPM)
	}
	if err := c.TLS.check(); err != nil {
		return err
	}
	if err := checkAddress(c.Listen); err != nil {
		return fmt.Errorf("cannot listen on %q: %w", c.Listen, err)
	}
	for _, id := range sorted(c.Peers) {
		if err := CheckReachable(c.Peers[id]); err != nil {
			return fmt.Errorf("node %v has an invalid address %q: %w", id, c.Peers[id], err)
		}
	}
	if host, _, _ := net.SplitHostPort(c.Listen); c.Advertise == "" && everywhere(host) {
		if c.Advertise = c.Peers[c.ID]; c.Advertise == "" && c.Join {
			return fmt.Errorf("peers cannot reach node %v at its listen address %q: set --advertise", c.ID, c.Listen)
		}
	}
	if c.Advertise != "" {
		if err := CheckReachable(c.Advertise); err != nil {
			return fmt.Errorf("cannot advertise %q: %w", c.Advertise, err)
		}
	}
	if _, among := c.Peers[c.ID]; !among && !c.Join {
		return fmt.Errorf("node %v is not among the peers %v: add it to --peers, or use --join to join an existing cluster",
			c.ID, sorted(c.Peers))
	}
	if c.Join && len(c.others()) == 0 {
		return errors.New("--join needs at least one other node in --peers")
	}
	if c.TLS == nil && !c.Insecure && !loopback(c.Listen) {
		return fmt.Errorf("without TLS a node listens on loopback only, not on %q: "+
			"configure certificates (see raftd certs), or use --insecure on a trusted network", c.Listen)
	}
	return nil
}

// others are the peers but the node itself, in order.
func (c *Config) others() []raft.NodeID {
	return slices.DeleteFunc(sorted(c.Peers), func(id raft.NodeID) bool { return id == c.ID })
}

func sorted[T any](m map[raft.NodeID]T) []raft.NodeID {
	return slices.Sorted(maps.Keys(m))
}

// checkAddress says what is wrong with a host:port.
func checkAddress(address string) error {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return errors.New("want host:port")
	}
	if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65535 {
		return fmt.Errorf("%q is not a port from 0 to 65535", port)
	}
	return nil
}

// CheckReachable validates a host:port for use as an advertised address.
func CheckReachable(address string) error {
	if err := checkAddress(address); err != nil {
		return err
	}
	switch host, port, _ := net.SplitHostPort(address); {
	case everywhere(host):
		return errors.New("invalid host: want host:port")
	case port == "0":
		return errors.New("cannot connect to port 0: want host:port")
	}
	return nil
}

// everywhere says whether a host stands for all addresses of a machine, which does to listen on and not to be reached at.
func everywhere(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || ip != nil && ip.IsUnspecified()
}

// loopback says whether nobody but this machine can reach an address.
func loopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// ClusterNumber returns the numeric ID that represents a cluster name in the log and in messages.
func ClusterNumber(name string) uint64 {
	sum := sha256.Sum256([]byte(name))
	return binary.BigEndian.Uint64(sum[:])
}

// ParseID parses a node ID such as "n1" or "1".
func ParseID(text string) (raft.NodeID, error) {
	n, err := strconv.ParseUint(strings.TrimPrefix(text, "n"), 10, 32)
	if err != nil || n == 0 {
		return raft.None, fmt.Errorf("invalid node name %q: want n1, n2 and so on", text)
	}
	return raft.NodeID(n), nil
}
