package wasinode_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/wasi/guest"
	"raftsim/internal/hosts/wasi/wasinode"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestMissingDirectorySyncHasOneVerdictAsWASIAndNatively(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	dir := t.TempDir()
	binary := filepath.Join(dir, "node")
	nativetest.Go(t, "build", "-o", binary, "./testdata/node")
	program := guest.Open(t, "testdata/node", wasinode.Memory)
	strict := wasinode.Profile{POSIXDisk: true}

	for _, c := range []struct {
		name, mode, rules string
		profile           wasinode.Profile
		fails             bool
	}{
		{name: "linux", mode: "no-directory-sync", rules: "linux"},
		{name: "posix", mode: "no-directory-sync", rules: "posix", fails: true},
		{name: "profile", mode: "no-directory-sync", rules: "linux", profile: strict, fails: true},
		{name: "correct node", mode: "saves", rules: "posix"},
	} {
		t.Run(c.name, func(t *testing.T) {
			file := filepath.Join(dir, "crash.yaml")
			require.NoError(t, os.WriteFile(file, []byte(`name: crash
duration: 2s
cluster: {nodes: 1, disk: `+c.rules+`}
clients: {count: 2, rate: 40/s, keys: 8, mix: {get: 50%, put: 50%}}
timeline: [{during: 1s..1100ms, crash: n1}]
`+judged), 0o666))
			scenario, err := scenarios.Load(file)
			require.NoError(t, err)
			asNative, err := native.NodeSubject("test", binary, c.profile, c.mode)
			require.NoError(t, err)

			var failed [2][]uint64
			for i, s := range []*subject.Subject{asNative, wasinode.SubjectWith("test", program, c.profile, c.mode)} {
				for seed := uint64(1); seed <= 10; seed++ {
					r := scenario.Run(seed, scenarios.Options{Subject: s})
					if r.Verdict != scenarios.Pass {
						require.Equal(t, "linearizability", r.Property, r.Line())
						require.Regexp(t, `needs the setting disk: posix, because n1 lost the creation of \S*/log`, r.Detail)
						failed[i] = append(failed[i], seed)
					}
				}
			}
			require.Equal(t, failed[0], failed[1], "the failing seeds")
			require.Equal(t, c.fails, len(failed[0]) > 0)
		})
	}
}

func TestFileErrorsReachAWASIProgram(t *testing.T) {
	tier.Require(t, tier.CI) // it compiles the standard library for WASI
	program := guest.Open(t, "testdata/node", wasinode.Memory)
	run := func(mode, operation string) scenarios.Result {
		return scenariotest.Play(t, `
duration: 3s
cluster: {nodes: 1}
clients: {count: 2, rate: 40/s, keys: 16, mix: {get: 70%, put: 30%}}
timeline:
  - {at: 0s, disk: {unsynced: kept}}
  - {during: 500ms..1300ms, disk: {fail: `+operation+`}}
  - {during: 1s..1100ms, crash: n1}
  - {during: 1400ms..1500ms, crash: n1}
`+judged, scenarios.Options{Subject: wasinode.Subject("test", program, mode)})
	}
	for _, operation := range []string{"write", "short-write", "read", "open"} {
		r := run("saves", operation)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		r = run("ignores-errors", operation)
		require.Equal(t, "linearizability", r.Property, operation)
	}
	r := run("o-sync-retries", "sync")
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}
