package server_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

const (
	journalHead = `name: journal
command: [./journal, "-name={name}"]
election_timeout: 100ms..200ms
stop_grace_period: 1s
wire: none
log: {leader: 'leader of term (?P<term>\d+)'}
client:
  http:
    write: {url: "http://{ip}:7000/{key}?set={value}"}
    read: {url: "http://{ip}:7000/{key}"}
`
	journalFile = journalHead + `actions: {compact: [{url: "http://{ip}:7000/compact"}]}
digest: [{url: "http://{ip}:7000/digest", capture: '(?P<index>\d+) (?P<hash>\w+)'}]
`
)

// operate runs a timeline for 4 s, and returns the result and the log.
func operate(t *testing.T, o scenarios.Options, timeline ...string) (scenarios.Result, string) {
	t.Helper()
	var log strings.Builder
	o.Log = func(at time.Duration, _ raftdef.NodeID, line string) {
		fmt.Fprintf(&log, "%.1f %s\n", at.Seconds(), line)
	}
	return scenariotest.Play(t, fmt.Sprintf(`
duration: 4s
clients: {count: 2, rate: 12/s, keys: 12}
timeline: [%s]
expect: [{history: linearizable}, {replicas: identical}]
`, strings.Join(timeline, ", ")), o), log.String()
}

func requireExercised(t *testing.T, r scenarios.Result) {
	t.Helper()
	require.Equal(t, scenarios.Pass, r.Verdict, "%s\n%s", r.Line(), r.Stack)
	require.Empty(t, r.NotExercised)
	require.Contains(t, r.Checked, script.ReplicasAgree)
}

func TestOperator(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	file := build(t, "journal")
	correct := open(t, file(journalFile))
	with := func(bug string) scenarios.Options { return open(t, file(journalFile), "-bug="+bug) }

	t.Run("run", func(t *testing.T) {
		r, log := operate(t, correct, "{at: 1s, run: compact, on: leader}", "{at: 2s, snapshot: n1}",
			"{at: 3s, run: compact, on: n2}", "{at: 3s, run: defrag}", "{at: 3s, upgrade: n2}")
		require.Equal(t, 2, strings.Count(log, "compacting the journal of n1"))
		require.Equal(t, []string{
			"line 4: run: the action compact failed", "line 4: run: the server file has no action defrag, only compact",
			"line 4: upgrade: the server file has no upgrade command",
		}, r.NotExercised)
		require.Contains(t, r.Faults, scenarios.Fault{Kind: "run compact", Asked: 2, Fired: 1})
	})
	t.Run("a stall keeps only the syncs of matching files waiting", func(t *testing.T) {
		const stall = `{during: 1s..3s, disk: {stall: %q}}`
		free, _ := operate(t, correct, fmt.Sprintf(stall, "*.other"))
		require.Equal(t, []string{"line 4: disk: no such file was synced during the fault"}, free.NotExercised)
		require.Less(t, free.Measurements.Downtime, time.Second)

		r, _ := operate(t, correct, fmt.Sprintf(stall, "log-*"))
		requireExercised(t, r)
		require.InDelta(t, 2*time.Second, r.Measurements.Downtime, float64(500*time.Millisecond))
	})
	t.Run("a stop lets the server save its data and loses no write", func(t *testing.T) {
		buffered := with("buffered")
		r, _ := operate(t, buffered, "{during: 2s..2500ms, stop: n1}")
		requireExercised(t, r)
		r, _ = operate(t, buffered, "{during: 2s..2500ms, stop: {nodes: n1, grace: 100ms}}")
		require.Equal(t, script.Linearizability, r.Property)
		require.Empty(t, r.Warnings, "the scenario has cut the grace period short")
	})
	t.Run("a restart waits for the exit", func(t *testing.T) {
		r, log := operate(t, correct, "{during: 1s..1010ms, stop: n2}", "{at: 2s, stop: n3}", "{at: 2010ms, restart: n3}")
		requireExercised(t, r)
		require.Regexp(t, `\n1\.[34] n2 .* runs version`, log)
		require.Regexp(t, `\n2\.[34] n3 .* runs version`, log)
	})
	t.Run("a stop at the end is no stall", func(t *testing.T) {
		r, _ := operate(t, correct, "{at: 3990ms, stop: n2}")
		requireExercised(t, r)
	})
	t.Run("a server that ignores the signal is killed", func(t *testing.T) {
		r, log := operate(t, with("ignore-term"), "{during: 1s..1500ms, stop: n2}")
		requireExercised(t, r)
		require.Regexp(t, `\n2\.[01] n2 .* runs version`, log)
		require.Equal(t, []string{"n2: journal was killed, because it still ran at the end of its grace period"}, r.Warnings)
	})
	t.Run("a panic during a shutdown is a violation", func(t *testing.T) {
		r, _ := operate(t, with("panic-at-term"), "{during: 1s..2s, stop: n2}")
		scenariotest.RequireViolation(t, r, script.NoPanic, "while shutting down, exited with code 2: panic: close of a closed")
	})
	t.Run("an upgrade outlasts a crash and leaves the other nodes alone", func(t *testing.T) {
		o := open(t, file(journalFile+`upgrade: [./journal, "-name={name}", -version=2]`))
		r, log := operate(t, o, "{at: 1s, upgrade: n2}", "{during: 2s..2100ms, crash: [n2, n3]}")
		requireExercised(t, r)
		require.Equal(t, 2, strings.Count(log, "n2 runs version 2"))
		require.Equal(t, 2, strings.Count(log, "n3 runs version 1"))
	})
	t.Run("digests", func(t *testing.T) {
		for _, c := range []struct{ bug, code string }{
			{"diverge", "different-digest"}, {"stall", "behind"}, {"no-digest", "no-digest"},
		} {
			r, _ := operate(t, with(c.bug))
			require.Equal(t, "replicas-identical/"+c.code, r.Property+"/"+r.Code, r.Line())
		}
		r, _ := operate(t, open(t, file(strings.Replace(journalFile, "?P<index>", "", 1)), "-bug=diverge"))
		require.Equal(t, "lasting-difference", r.Code, r.Line())

		r, _ = operate(t, with("late-digest"))
		requireExercised(t, r)
		require.NotContains(t, r.Exemptions, "replica-not-compared")

		r, _ = operate(t, correct, "{at: 1s, partition: [n3, rest]}")
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Contains(t, r.Exemptions, "replica-not-compared")
		r, _ = operate(t, correct, "{at: 1s, crash: [n2, n3]}")
		require.NotContains(t, r.Checked, script.ReplicasAgree)
	})
	t.Run("rot", func(t *testing.T) {
		timeline := []string{`{at: 2s, disk: {rot: "log-*"}, on: n2}`, "{during: 2s..2500ms, stop: n2}"}
		r, log := operate(t, correct, timeline...)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, []string{"replicas on n2: it has halted or refused to boot"}, r.NotExercised)
		require.Contains(t, r.Checked, script.ReplicasAgree)
		require.Contains(t, log, "the journal is corrupt")
		require.Contains(t, r.Exemptions, "damaged-files")

		r, _ = operate(t, with("no-checksum"), timeline...)
		scenariotest.RequireViolation(t, r, script.ReplicasAgree, "outside the fault model (corruption)")
		r, _ = operate(t, open(t, file(journalFile+`rot: ["log-*"]`), "-bug=no-checksum"), timeline...)
		require.Equal(t, script.ReplicasAgree, r.Property)
		require.Empty(t, r.Fields.Outside)

		r, _ = operate(t, correct, "{at: 2s, disk: {rot: snapshot}, on: n2}", "{at: 2s, disk: {rot: log}, on: n3}")
		require.Equal(t, []string{
			"line 4: disk: no such file had any data",
			"line 4: disk: no node booted from the corrupt file; restart it before the file is replaced",
		}, r.NotExercised)
	})
	t.Run("a damaged node may lead", func(t *testing.T) {
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, `
duration: 3s
clients: {count: 1, rate: 20/s, mix: {put: 100%}}
timeline: [{at: 1s, disk: {rot: "log-*"}, on: n1}, {during: 1s..1500ms, stop: n1}]
`, with("no-checksum")))
	})
	t.Run("servers that have never served need not do without a damaged node", func(t *testing.T) {
		const text = `
duration: 2s
clients: {count: 1, rate: 20/s}
timeline:
  - {at: %s, crash: [n2, n3]}
  - {at: 1500ms, disk: {rot: "log-*"}, on: n1}
  - {during: 1500ms..1600ms, crash: n1}
expect: [{liveness: core}]
`
		r := scenariotest.Play(t, fmt.Sprintf(text, "0s"), correct)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Contains(t, r.Exemptions, "data-lost")
		require.Equal(t, script.Progress, scenariotest.Play(t, fmt.Sprintf(text, "1s"), correct).Property, "only n1 ever leads")
	})
	t.Run("a crash lands between two file operations", func(t *testing.T) {
		o := with("remove-first")
		for await, lost := range map[string]bool{
			`event: file-remove, match: "log-*"`: true, "event: file-rename, match: next": false,
			"event: file-sync, match: /node/next": false, "event: file-write, match: next": false,
			"event: file, count: 4": true, "event: file, count: 3": false, "event: file-create": false,
			"event: log, match: compacting.*n1": false, "event: assertion, match: rewritten$": false,
		} {
			r, _ := operate(t, o, "{at: 0s, disk: {unsynced: kept}}", "{during: 1800ms..2100ms, cut: {from: clients, to: all}}",
				"{at: 2s, await: {name: step, nodes: n1, "+await+"}}", "{at: 2s, run: compact, on: n1}",
				"{after: step, for: 10ms, crash: node(step)}")
			if require.Equal(t, lost, r.Property == script.Linearizability, "%s: %s", await, r.Line()); !lost {
				requireExercised(t, r)
			}
		}
		r, _ := operate(t, o, "{at: 2s, await: {name: step, event: file-write, match: other}}")
		require.Equal(t, []string{"line 4: await: the event was not observed"}, r.NotExercised)
	})
	t.Run("the generator learns the steps of a compaction", func(t *testing.T) {
		o := with("remove-first")
		f, err := scenarios.Load("fuzz:only=action,crash")
		require.NoError(t, err)
		for seed := uint64(1); seed <= 2000; seed++ {
			if slices.ContainsFunc(f.For(o.Subject, seed).Timeline, func(e script.Entry) bool {
				await, _ := e.Action.(script.Await)
				return await.Event == script.EventFileRemove && await.Match == "node/log-*"
			}) && f.Run(seed, o).Property == script.Linearizability {
				require.Contains(t, fmt.Sprint(f.Explain(seed, o)), "just after n1 removes /node/log-7")
				return
			}
		}
		t.Fatal("no generated scenario lost the journal")
	})
	t.Run("a digest is never taken from truncated output", func(t *testing.T) {
		const digest = `digest: [{command: [/bin/sh, -c, "printf %1100000s {id}"], capture: '(?P<hash>.*)'}]`
		_, err := project.Open(file(journalHead + digest))
		require.ErrorContains(t, err, "the output is longer than 1 MiB")
	})
	t.Run("an empty hash is an error", func(t *testing.T) {
		for _, pattern := range []string{`(?P<hash>\d*)`, `(?P<hash>\s+)`, `(?P<hash>\d)?`} {
			_, err := project.Open(file(journalHead + "digest: [{command: [/bin/echo], capture: '" + pattern + "'}]"))
			require.ErrorContains(t, err, "the digest (line 11) fails on n1: the captured hash is empty; make", pattern)
		}
	})
	t.Run("the start-up check names a rot pattern that matches nothing", func(t *testing.T) {
		_, summary, err := project.OpenContext(t.Context(), file(journalHead+`rot: ["log-*", "wall/*"]`))
		require.NoError(t, err)
		require.Contains(t, strings.Join(summary, "\n"), `the rot pattern "wall/*" (line 11) matches no file`)
		require.NotContains(t, strings.Join(summary, "\n"), "log-*")
	})
	t.Run("the start-up check tries each key", func(t *testing.T) {
		for text, want := range map[string]string{
			"actions: {a: [{command: [/bin/false]}]}":                          "the action a (line 11) fails on every node",
			`digest: [{command: [/bin/echo, "{id}"], capture: '(?P<hash>.)'}]`: `where n1 has "1" and n2 has "2"`,
			`digest: [{command: [/bin/echo], capture: '(?P<hash>\d)'}]`:        "fails on n1: the output does not match",
			"upgrade: [./journal, -unknown]":                                   "flag provided but not defined",
		} {
			_, err := project.Open(file(journalHead + text))
			require.ErrorContains(t, err, want)
		}
	})
}

func TestOperatorActionsNeedAServer(t *testing.T) {
	r := scenariotest.Play(t, `
duration: 1s
timeline:
  - {at: 500ms, stop: n1}
  - {at: 500ms, disk: {rot: "*.wal"}}
  - {at: 500ms, await: {name: line, event: log}}
`, scenarios.Options{})
	require.Len(t, r.NotExercised, 3)
	for _, line := range r.NotExercised {
		require.Contains(t, line, "the subject is not a real server")
	}
}

func TestNATSReplicasAreCompared(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "/usr/sbin/nats-server", "--version")
	r := scenariotest.Play(t, `
duration: 40s
cluster: {nodes: 3}
clients: {count: 1, rate: 1/s, timeout: 2s}
timeline: [{during: 15s..17s, stop: leader}]
expect: [{history: linearizable}, {replicas: identical}]
`, open(t, "nats"))
	requireExercised(t, r)
}

// NATS has no stream, and so no digest, before the rule's first write. The rule must be one that NATS passes with any
// seed: before 2.11, a deposed leader may send entries in its successor's term, which other rules find.
func TestReplicasAreComparedAfterARule(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "/usr/sbin/nats-server", "--version")
	r := scenariotest.Play(t, `
origin: rules/random-timeouts
duration: 20s
cluster: {nodes: 3}
clients: {count: 0, timeout: 18s}
expect: [{replicas: identical}, {rule: random-timeouts}]
`, open(t, "nats"))
	require.Empty(t, r.Property, r.Line())
	require.Contains(t, r.Checked, "replicas-identical")
}
