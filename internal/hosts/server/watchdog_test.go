package server_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/activity"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// commandFile writes a server file that has only a command.
func commandFile(t *testing.T, command string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "s.yaml")
	require.NoError(t, os.WriteFile(path, []byte("name: s\ncommand: "+command), 0o600))
	return path
}

func TestStartupThatOnlyRepeatsItselfEnds(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	const retrying = `[/bin/sh, -c, 'while :; do i=$((i+1)); echo attempt $i failed; done']`
	t.Run("a repeated log line", func(t *testing.T) {
		_, err := project.Open(commandFile(t, retrying))
		require.ErrorContains(t, err, "keeps the CPU busy without making progress")
		require.Regexp(t, `n1 has logged \d+ lines like: attempt \d+ failed`, err.Error())
	})
	t.Run("a spin loop in Python", func(t *testing.T) {
		if _, err := os.Stat("/usr/bin/python3"); err != nil {
			t.Skip("python3 is not installed")
		}
		_, err := project.Open(commandFile(t, `[/usr/bin/python3, -S, -c, "leads = False\nwhile not leads: pass"]`))
		require.Regexp(t, `n1: python3\S* spins in a loop.*\n.* was at File "<string>", line 2`, err.Error())
	})
	t.Run("an empty loop in Go", func(t *testing.T) {
		_, err := project.Open(build(t, "talker")(talkerFile), "-spin")
		require.ErrorContains(t, err, "talker cannot be simulated")
		require.ErrorContains(t, err, "does not support a program that spins")
		require.Regexp(t, `spins in a loop .*, in main\.\w+ \((near )?\S*talker/main\.go:\d+\)`, err.Error())
	})
	t.Run("the progress line and an interruption name the phase and the node", func(t *testing.T) {
		meter, progress := new(activity.Meter), make(chan string)
		ctx, cancel := context.WithCancel(activity.With(t.Context(), meter))
		go func() {
			line := ""
			for ; !strings.HasPrefix(line, "waiting") && ctx.Err() == nil; line = meter.Describe() {
				time.Sleep(time.Millisecond)
			}
			cancel()
			progress <- line
		}()
		_, _, err := project.OpenContext(ctx, commandFile(t, retrying))
		cancel()
		require.Regexp(t, `^waiting for a listener, t=\d+ms, busiest: n\d$`, <-progress)
		require.ErrorIs(t, err, context.Canceled)
		require.Regexp(t, `(?s)interrupted at t=.*while waiting for a listener.*n1 has logged`, err.Error())
	})
}

func TestOnlyADeliberateExitIsExcusedByADiskFault(t *testing.T) {
	tier.Require(t, tier.CI)
	const failedSync = `
duration: 3s
cluster: {nodes: 1}
clients: {count: 2, rate: 10/s}
timeline: [{during: 1s..2s, disk: {fail: sync}, on: n1}]
`
	path := build(t, "store")(httpStore)
	r := scenariotest.Play(t, failedSync, open(t, path))
	requireVerdict(t, scenarios.Pass, r)
	require.Contains(t, r.Exemptions, "exit-after-disk-fault")
	r = scenariotest.Play(t, failedSync, open(t, path, "-bug=nil"))
	scenariotest.RequireViolation(t, r, "no-panic", "nil pointer")

	// This server learns of a full disk from statfs, and gets no error.
	fullDisk := strings.Replace(failedSync, "{fail: sync}", "full", 1)
	r = scenariotest.Play(t, fullDisk, open(t, path, "-bug=checks-space"))
	requireVerdict(t, scenarios.Pass, r)
	require.Contains(t, r.Exemptions, "exit-after-disk-fault")

	// net/http recovers this panic, so the process survives it.
	r = scenariotest.Play(t, failedSync, open(t, path, "-bug=hang-after-panic"))
	requireVerdict(t, scenarios.Pass, r)
	require.Contains(t, r.Exemptions, "hung-after-disk-fault")
	r = scenariotest.Play(t, failedSync, open(t, path, "-bug=hang"))
	scenariotest.RequireViolation(t, r, "progress", "")
}
