package server_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// everydayUse has the activities in which etcd 3.4.23 has no known bug, and faults that leave outcomes unknown.
const everydayUse = `
duration: 6s
cluster: {nodes: 3, election_timeout: 500ms..1s}
clients: {count: 1, rate: 2/s, api: [transactions, bursts, watches, leases, compaction, defragmentation]}
timeline:
  - {during: 2s..3s, partition: [[leader], rest]}
  - {during: 4s..4200ms, crash: leader}
expect: [{history: linearizable}, {replicas: identical}]
`

const brokenRevision = "api: after a broken revision"

func TestEtcdAPI(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	o := open(t, "etcd")
	r := scenariotest.Play(t, everydayUse, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Subset(t, r.Checked, []string{script.API, script.ReplicasAgree})
	require.NotContains(t, r.NotJudged, brokenRevision)
	require.Equal(t, r.Fingerprint, scenariotest.Play(t, everydayUse, o).Fingerprint)

	const short = "duration: 2s\ncluster: {nodes: 3, election_timeout: 500ms..1s}\nclients: "
	require.NotContains(t, scenariotest.Play(t, short+"{api: none}", o).Checked, script.API)
	r = scenariotest.Play(t, short+"{api: [watchs]}", o)
	require.Equal(t, scenarios.Error, r.Verdict)
	require.Contains(t, r.Detail, `unknown activity "watchs"`)
}

// etcd delivers a long history in batches, which here takes longer than the audit waits for a silent watch.
func TestEtcdWatchThatCatchesUpDoesNotStall(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	r := scenariotest.Play(t, `
duration: 4s
cluster: {nodes: 3, election_timeout: 500ms..1s}
network: {latency: 1ms}
clients: {count: 1, rate: 1/s, mix: {put: 100%}}
timeline: [{at: 3s, burst: {requests: 11000, within: 900ms}}]
`, open(t, "etcd"))
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Checked, script.API)
}

func TestEtcdBugs(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	version, err := exec.Command("etcd", "--version").Output()
	require.NoError(t, err)
	if !strings.Contains(string(version), "Version: 3.4.23") {
		t.Skip("these bugs are those of etcd 3.4.23")
	}
	t.Run("unsynced-certificate", func(t *testing.T) {
		f, err := scenarios.Load(filepath.Join("testdata", "etcd", "unsynced-certificate.yaml"))
		require.NoError(t, err)
		r := f.Run(1, open(t, "etcd", "--peer-auto-tls"))
		require.Equal(t, scenarios.Violation, r.Verdict)
		require.Contains(t, r.Line()+r.Stack, "failed to find any PEM data")
	})
	// Every step of a compaction is then committed separately. The flag replaces a variable of the built-in file.
	o := open(t, "etcd", "--experimental-compaction-batch-limit=1")
	for name, codes := range map[string][]string{
		"early-progress":           {"progress-too-early"},
		"snapshot-repeats-events":  {"watch-repeats-event", "watch-before-start"},
		"idle-after-snapshot":      {"applied-index-behind"},
		"compacted-watches":        {"watch-skips-compacted-events", "watch-misses-event-at-compaction"},
		"compacted-read-in-txn":    {"rejected-write-applied"},
		"stuck-leader-revokes":     {"lease-expires-early"},
		"crash-in-compaction":      {"revisions-diverge"},
		"truncated-entries-return": {"entry-forgotten"},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join("testdata", "etcd", name+".yaml")
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			f, err := scenarios.Parse(path, text)
			require.NoError(t, err)
			// Each bug shows in at least one run of five. The seeds that do depend on the machine.
			for seed := uint64(1); len(codes) > 0; seed++ {
				require.LessOrEqual(t, seed, uint64(60), "no run had %v", codes)
				r := f.Run(seed, o)
				for _, one := range r.Split() {
					codes = slices.DeleteFunc(codes, func(code string) bool { return code == one.Code })
					if one.Code == "revisions-diverge" {
						require.Contains(t, r.NotJudged, brokenRevision)
					}
				}
			}
		})
	}
}
