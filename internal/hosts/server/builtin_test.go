package server_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// administration uses every member command and every way to end a server. At its end, a majority needs the new members.
const administration = `
duration: 26s
cluster: {nodes: 3, election_timeout: 500ms..1s, heartbeat: 100ms, pre_vote: true, check_quorum: true}
clients: {count: 2, rate: 2/s, keys: 2, timeout: 1s, mix: {get: 40%, put: 30%, cas: 30%}}
timeline:
  - {at: 3s, join: n4}
  - {at: 6s, transfer: n4}
  - {at: 8s, remove: n1}
  - {at: 10s, wipe: n2}
  - {at: 11s, join: n2}
  - {at: 16s, timeouts: {election: 600ms..1200ms}}
  - {during: 19s..19500ms, crash: all}
  - {at: 20s, crash: n3}
expect:
  - {always: safety}
  - {history: linearizable}
  - {by: 7s, leader: n4}
  - {by: 16s, members: [n2, n3, n4]}
  - {during: 16s..19s, elections: ">= 1"}
  - {by: 26s, leader: elected}
`

const recentWritesLost = `
duration: 5s
cluster: {nodes: 3}
clients: {count: 2, rate: 10/s, keys: 8}
timeline:
  - {at: 0s, disk: {unsynced: kept}}
  - {at: 2s, disk: {unsynced: lost}}
  - {during: 3s..3100ms, crash: all}
expect: [{history: linearizable}]
`

func requireRepeatablePass(t *testing.T, scenario string, o scenarios.Options) {
	t.Helper()
	r := scenariotest.Play(t, scenario, o)
	requirePass(t, r)
	require.Equal(t, r.Fingerprint, scenariotest.Play(t, scenario, o).Fingerprint)
}

func requireBuiltinPass(t *testing.T, name string, o scenarios.Options) {
	t.Helper()
	f, err := scenarios.Load(name)
	require.NoError(t, err)
	requirePass(t, f.Run(1, o))
}

// slowPowerFailure leaves time for elections that take several seconds.
func slowPowerFailure() string {
	return strings.NewReplacer("5s", "60s", "2s..2500ms", "20s..21s", "10/s", "1/s, timeout: 3s").Replace(powerFailure)
}

// forgottenRemoval restarts the nodes before they have saved the commit index of a removal. They then go by four
// members again, so a majority of the remaining three cannot elect a leader.
const forgottenRemoval = `
duration: 5s
cluster: {nodes: 4, election_timeout: 500ms..1s, check_quorum: true}
network: {latency: 1ms}
clients: {count: 1, rate: 5/s, mix: {get: 100%}}
timeline:
  - {at: 4s, remove: n4}
  - {at: 4s, disk: {unsynced: lost}}
  - {at: 4200ms, crash: all}
expect: {liveness: core}
`

func TestEtcd(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	o := open(t, "etcd")
	requireRepeatablePass(t, administration, o)
	requireBuiltinPass(t, "basic-election", o)
	requirePass(t, scenariotest.Play(t, recentWritesLost, o))
	for seed := uint64(1); seed <= 3; seed++ {
		requirePass(t, scenariotest.Parse(t, forgottenRemoval).Run(seed, o))
	}
	r := scenariotest.Play(t, recentWritesLost, open(t, "etcd", "--unsafe-no-fsync"))
	require.Equal(t, "durable-promises", r.Property, "the wire shows the loss before a client does: %s", r.Line())
}

func TestRaftd(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	bin := t.TempDir()
	nativetest.Go(t, "build", "-o", bin, "raftsim/cmd/raftd")
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	o := open(t, "raftd")
	requireRepeatablePass(t, administration, o)
	requireBuiltinPass(t, "basic-election", o)
	// These values exceed HTTP/2's frame size and initial window.
	requirePass(t, scenariotest.Play(t, strings.Replace(powerFailure, "10/s", "2/s, value_size: 64KiB", 1), o))
	for seed := uint64(1); seed <= 8; seed++ {
		requirePass(t, scenariotest.Parse(t, tornRecovery).Run(seed, o))
	}

	text, _ := serverfile.Builtin("raftd")
	unconfirmed := regexp.MustCompile(`(?m)^  remove:\n.*\n`).ReplaceAll(text, []byte("$0    - command: [/bin/false]\n"))
	require.NotEqual(t, text, unconfirmed)
	file := filepath.Join(t.TempDir(), "raftd.yaml")
	require.NoError(t, os.WriteFile(file, unconfirmed, 0o600))
	requirePass(t, scenariotest.Play(t, removal, open(t, file)))

	// The slower command of n3 would continue after n1 has promoted n4, and make n4 a learner again.
	slow := strings.Replace(string(text), "  add:\n", "  add:\n    - command: [/bin/sleep, \"{id}\"]\n", 1)
	require.NoError(t, os.WriteFile(file, []byte(slow), 0o600))
	o, added := open(t, file), 0
	o.Log = func(_ time.Duration, _ raftdef.NodeID, line string) { added += strings.Count(line, "add n4: done") }
	const overtaken = "duration: 7s\nclients: {count: 1, rate: 10/s}\n" +
		"timeline: [{at: 1s, transfer: n3}, {at: 2s, join: n4}, {at: 2200ms, transfer: n1}]"
	requirePass(t, scenariotest.Play(t, overtaken, o))
	require.Equal(t, 1, added)
}

// tornRecovery cuts the power again in the first write to the log after a restart.
const tornRecovery = `
duration: 5s
cluster: {nodes: 3, election_timeout: 500ms..1s}
clients: {count: 1, rate: 2/s}
timeline:
  - {at: 2s, disk: {unsynced: lost}}
  - {during: 2s..2100ms, crash: all}
  - {at: 2050ms, disk: {unsynced: torn}}
  - {at: 2100ms, await: {name: recovery, event: file-write, match: "log/*"}}
  - {after: recovery, for: 100ms, crash: node(recovery)}
expect: [{always: safety}, {history: linearizable}]
`

// removal leaves n2 behind. Its removal takes effect even if the command that requested it fails.
const removal = `
duration: 5s
cluster: {nodes: 3, election_timeout: 500ms..1s, pre_vote: true}
clients: {count: 1, rate: 5/s, timeout: 200ms, mix: {put: 100%}}
timeline: [{at: 0s, timeout: n1}, {at: 3s, remove: n2}]
expect: [{replicas: identical}]
`

func TestNATS(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "/usr/sbin/nats-server", "--version")
	o := open(t, "nats")
	requireRepeatablePass(t, strings.Replace(slowPowerFailure(), "lost", "kept", 1), o)
	r := scenariotest.Play(t, slowPowerFailure(), o)
	// NATS syncs neither its terms nor its log, so the messages show the loss before a client does.
	require.Contains(t, []string{"durable-promises", "leader-append-only"}, r.Property, r.Line())
}

func TestPySyncObj(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "/usr/bin/python3", "-c", "import pysyncobj")
	requireBuiltinPass(t, "basic-election", open(t, "testdata/syncobj/syncobj.yaml"))
}
