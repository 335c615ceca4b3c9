package server_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/server/project"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

const faultFree = `
duration: 3s
cluster: {nodes: 3}
clients: {count: 3, rate: 10/s, keys: 2}
expect: [{history: linearizable}, {liveness: core}]
`

func TestHabits(t *testing.T) {
	t.Parallel()
	file := build(t, "store")
	t.Run("an error in a 200 response is no acknowledgement", func(t *testing.T) {
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, faultFree, open(t, file(httpStore), "-bug=refuse-200")))
	})
	t.Run("a candidate steps down silently, and no node logs that it follows", func(t *testing.T) {
		patterns := `, candidate: 'candidate in (?P<term>\d+)', follower: 'follower in (?P<term>\d+)'}`
		text := strings.Replace(httpStore, `\d+)'}`, `\d+)'`+patterns, 1)
		under, summary, err := project.OpenContext(t.Context(), file(text), "-bug=silent")
		require.NoError(t, err)
		require.Contains(t, summary, "log.follower (line 3) matched no output without faults")
		requirePass(t, scenariotest.Play(t, faultFree, scenarios.Options{Subject: under}))
	})
	t.Run("standard input stays open", func(t *testing.T) {
		requirePass(t, scenariotest.Play(t, faultFree, open(t, file(httpStore), "-bug=console")))
	})
	t.Run("one node differs", func(t *testing.T) {
		_, err := project.Open(file(httpStore + "nodes: {n2: {args: [-unknown]}}"))
		require.ErrorContains(t, err, "n2: store exited with code 2")
	})
	t.Run("a failed start-up has the whole log", func(t *testing.T) {
		_, err := project.Open(file("name: s\ncommand: [/bin/sh, -c, 'echo the cause; seq 40; false']"))
		var log interface{ Log() string }
		require.ErrorAs(t, err, &log)
		require.Regexp(t, `(?s)n1 the cause\n.*n1 40\n`, log.Log())
	})
	t.Run("a failed start-up names read-only paths", func(t *testing.T) {
		_, err := project.Open(file("name: s\ncommand: [/bin/mkdir, /var/lib/raft_data]"))
		require.ErrorContains(t, err, "read-only paths: /var/lib/raft_data (see data)")
	})
	t.Run("a failed rename from /tmp names the line that allows it", func(t *testing.T) {
		_, err := project.Open(file(httpStore), "-bug=temp-in-tmp")
		require.Error(t, err)
		line := regexp.MustCompile(`another file system: /tmp \(add (.*)\)`).FindStringSubmatch(err.Error())
		require.NotNil(t, line, err)
		requirePass(t, scenariotest.Play(t, faultFree, open(t, file(httpStore+line[1]), "-bug=temp-in-tmp")))
	})
	t.Run("a server in the background", func(t *testing.T) {
		_, err := project.Open(file("name: s\ncommand: [/bin/sh, -c, 'sleep 100 &']"))
		require.ErrorContains(t, err, "must stay in the foreground")
	})
}
