package correct

import (
	"testing"
	"time"

	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/suite"
)

const scenario = `
duration: 2s
seeds: 1..4
cluster: {nodes: 3, snapshot_every: 10, snapshot_keep: 2}
clients: {count: 3, rate: 40/s, timeout: 100ms}
timeline:
  - {during: 500ms..900ms, crash: follower}
  - {during: 1100ms..1500ms, partition: [[leader], rest]}
`

var machines = []struct {
	name  string
	setUp func(*testing.T) *subject.Subject
}{
	{"plain", plain},

	{"shared-database", sharedDatabase},
	{"publisher", publisher},
	{"lazy-zstd", lazyZstd},
	{"pooled-channels", pooledChannels},
	{"shared-worker", sharedWorker},
	{"shared-waitgroup", sharedWaitGroup},
	{"shared-timer", sharedTimer},

	{"actor", actor},
	{"test-context", testContext},
	{"sleep-under-lock", sleepUnderLock},
	{"ticker-with-close", tickerWithClose},
	{"ticker-without-close", tickerWithoutClose},
	{"rearming-afterfunc", rearmingAfterFunc},
	{"closed-by-cleanup", closedByCleanup},
	{"closed-after-run", closedAfterRun},
	{"finalizer", finalizer},

	{"shared-file", sharedFile},
	{"temp-directory", tempDirectory},
	{"timestamped-files", timestampedFiles},
	{"loopback-listener", loopbackListener},

	{"stamped-seconds", stamped(time.Time.Unix)},
	{"stamped-milliseconds", stamped(time.Time.UnixMilli)},
	{"stamped-nanoseconds", stamped(time.Time.UnixNano)},
	{"stamped-rfc3339", stamped(time.Time.UTC)},
	{"gob-map", gobMap},
	{"gzip-map", gzipMap},
	{"encrypted-snapshot", encryptedSnapshot},
	{"copy-on-write", copyOnWrite},
	{"digest", digest},

	{"signed-results", signedResults},
	{"binary-commands", binaryCommands},
	{"ttl-zero-epoch", ttlSince(func() time.Time { return time.Time{} })},
	{"ttl-unix-epoch", ttlSince(func() time.Time { return time.Unix(0, 0) })},
	{"ttl-2024-epoch", ttlSince(func() time.Time { return time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC) })},
	{"ttl-setup-epoch", ttlSince(time.Now)},
	{"virtual-time-model", virtualTimeModel},
}

// TestCorrectMachines checks for false alarms. The machines use clocks, goroutines and I/O as production code does,
// but their results and replicated state depend only on their commands and on configuration that all replicas share.
func TestCorrectMachines(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, m := range machines {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			suite.Scenario(t, scenario, scenarios.Options{Subject: m.setUp(t)})
		})
	}
}
