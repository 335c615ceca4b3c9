package server

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// Profile is everything that the start-up check learns. It is cached as JSON, so whatever later runs need must be
// exported data.
type Profile struct {
	// Operations are those that the client supports.
	Operations capability.Capability
	// ClientKeys holds the keys that were learned, as JSON objects that are added to the client in order.
	ClientKeys []string
	// ReadRemedy and WriteRemedy are copied to [capability.Set].
	ReadRemedy, WriteRemedy string
	Learned                 serverclient.Learned
	// TestedWrites is set once the refusals of writes are known.
	TestedWrites bool
	// DoubtsRead is set while the responses to the client's read have yet to be tested at other nodes.
	DoubtsRead bool
	// BareMissing is set if the learned response for a missing key gives no reason, so that a refusal may share it.
	BareMissing bool
	// EarlyAnswer is set if client.unknown matches the answer to a write that commits.
	EarlyAnswer *EarlyAnswer
	// WritesOnlyAccepted is that of [capability.Set].
	WritesOnlyAccepted bool
	Timing             subject.Timing
	// AssumedTimeouts is that of [capability.Cluster].
	AssumedTimeouts bool
	// Protocol is nil if messages are not decoded, and WireOff then gives the reason.
	Protocol *tap.Protocol
	WireOff  string
	Groups   GroupPlans
	// OutdatedProtos lists the .proto files that do not match the traffic, although a copy does.
	OutdatedProtos []string
	// ProtoRoutes is [mapping.Options].Routes.
	ProtoRoutes map[string]string
	// Digests is set if replicas can be compared.
	Digests   bool
	Landmarks []capability.Landmark
	// FavoredKnobs lists the values that have reached new code.
	FavoredKnobs script.Knobs
	// AddMoves is set if members.add has changed the address of a member.
	AddMoves bool
	// UnknownSettings lists the environment variables that etcd has said it does not know.
	UnknownSettings []string
	// Ready is when the cluster first worked, and MaxLatency is [capability.Cluster].MaxLatency.
	Ready, MaxLatency time.Duration
	// SplitLatency is [capability.Cluster].SplitLatency.
	SplitLatency time.Duration
	// Unstable is the part of Ready in which a complete cluster kept losing its leaders. Scenarios do not wait for it.
	Unstable time.Duration
	// BootCalls and CallsPerSecond are those of [capability.Cluster].
	BootCalls, CallsPerSecond int64
	// PollsClock is set if a program has polled the clock in the start-up check.
	PollsClock bool
	// SharedLocalhost is set if the nodes have found each other only with localhost: shared.
	SharedLocalhost bool
	Joins           JoinPlan
	Bytecode        bytecode
	// Apart is set for nodes that are not expected to join each other.
	Apart bool
	// Soloists lists the nodes that have led a cluster of their own before joining.
	Soloists []raftdef.NodeID
	// Summary describes the findings to the user.
	Summary []string
	// Details lists the lines of Summary that call for no action.
	Details []string
	// CutShort is set if the simulation stopped during the measurements. The cause may be a passing shortage on the real
	// machine, so such findings are cached only if a scenario has repeated the Bug.
	CutShort bool
	Bug      StartupBug

	// Date, if set, replaces that of the server file. OutdatedProto is a .proto file that the trial has disproved.
	Date          time.Time `json:"-"`
	OutdatedProto string    `json:"-"`
}

// StartupBug is a failure of the start-up check that no mistake in the server file is likely to cause.
type StartupBug struct {
	// Symptom is "" if there was none.
	Symptom string
	// Case and Seed name a run that fails too, if one was found.
	Case string
	Seed uint64
	// Fatal is set if the check has returned an error. Otherwise the cluster has worked, and the bug has only cut the
	// measurements short.
	Fatal bool
}

// EarlyAnswer is a response that accepts a write without promising its commit.
type EarlyAnswer struct {
	Status int
	Body   []byte
}

// clone returns a copy to which a trial can add without changing the original.
func (f *Profile) clone() *Profile {
	c := *f
	c.Summary, c.Details = slices.Clone(f.Summary), slices.Clone(f.Details)
	c.UnknownSettings, c.Bytecode = slices.Clone(f.UnknownSettings), maps.Clone(f.Bytecode)
	c.ProtoRoutes = maps.Clone(f.ProtoRoutes)
	return &c
}

func (f *Profile) addProtoRoute(url, message string) {
	if f.ProtoRoutes == nil {
		f.ProtoRoutes = map[string]string{}
	}
	f.ProtoRoutes[url] = message
}

// Assume adds keys to the client, and a line to the summary that gives the reason and the keys.
func (f *Profile) Assume(keys, format string, args ...any) {
	f.ClientKeys = append(slices.Clip(f.ClientKeys), keys)
	f.Notef("%s; assuming client: %s", fmt.Sprintf(format, args...), keys)
}

// Notef adds a line to the summary.
func (f *Profile) Notef(format string, args ...any) {
	f.Summary = append(slices.Clip(f.Summary), fmt.Sprintf(format, args...))
}

// Rounded keeps two significant digits, and at least a millisecond.
func Rounded(d time.Duration) time.Duration {
	unit := time.Millisecond
	for d >= 100*unit {
		unit *= 10
	}
	return max(d.Round(unit), time.Millisecond)
}
