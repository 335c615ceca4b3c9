package server_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/linux/image"
	"raftsim/internal/linux/image/imagetest"
	"raftsim/internal/model/assertion"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

const (
	withWorkload = "workload: {commands: tests, timeout: 20s}\n"
	// prelude defines shell functions: always MESSAGE COMMAND asserts that a command succeeds.
	prelude = `#!/bin/bash
always() {
	local message=$1 held=true; shift; "$@" || held=false
	echo "{\"antithesis_assert\": {\"message\": \"$message\", \"condition\": $held}}" >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl
}
reaches() { : < /dev/tcp/$1/7000; }
`
	calmRun = "duration: 3s\ncluster: {nodes: 3}\nexpect: [{always: safety}]\n"
)

// addCommands writes shell scripts into the directory tests beside a server file, and returns that file.
func addCommands(t *testing.T, file string, commands map[string]string) string {
	t.Helper()
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		path := filepath.Join(filepath.Dir(file), "tests", name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(prelude+commands[name]+"\n"), 0o700))
	}
	return file
}

func statuses(r scenarios.Result) map[string]assertion.Status {
	all := map[string]assertion.Status{}
	for _, t := range r.Assertions.Tallies {
		all[t.Message] = t.Status()
	}
	return all
}

func requireAllHeld(t *testing.T, r scenarios.Result, count int) {
	t.Helper()
	require.Equal(t, scenarios.Pass, r.Verdict, "%s\n%s", r.Line(), r.Stack)
	require.Len(t, r.Assertions.Tallies, count)
	for message, status := range statuses(r) {
		require.Equal(t, assertion.Held, status, message)
	}
}

func failureIDs(r scenarios.Result) (ids []string) {
	for _, one := range r.Split() {
		ids = append(ids, one.ID)
	}
	return ids
}

func TestWorkloadCommands(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	file := build(t, "store")
	with := func(t *testing.T, text string, commands map[string]string) scenarios.Options {
		return open(t, addCommands(t, file(text), commands))
	}
	t.Run("faults fall between the first and the last command", func(t *testing.T) {
		o := with(t, httpStore+withWorkload, map[string]string{
			"first_a": "sleep 4; always 'first sees no crash' reaches n2; echo $RAFTSIM_NODES > shared",
			"singleton_driver_a": `sleep 1; always 'the crash happens' eval '! timeout 0.3 bash -c ": < /dev/tcp/n2/7000"'
				always 'a partition spares the client' reaches n3
				always 'the data of a crashed node is readable' test -f /nodes/n2/node/journal`,
			"finally_a": `always 'n2 is back' reaches n2
				always 'files are shared' test "$(< shared)" = n1,n2,n3
				always 'writes are visible' test -s /nodes/n1/node/journal
				always 'views are read-only' eval '! echo >> /nodes/n1/node/journal'`,
		})
		const text = `
duration: 60s
cluster: {nodes: 3}
clients: {count: 1, rate: 5/s}
timeline: [{at: 1s, crash: n2}, {at: 1s, partition: [n3, rest]}, {at: 50s, crash: n1}]
expect: [{always: safety}, {history: linearizable}]
`
		r := scenariotest.Play(t, text, o)
		requireAllHeld(t, r, 11)
		require.Less(t, r.Virtual, 40*time.Second, "the run ends with its commands")
		require.Subset(t, r.Checked, []string{script.Assertion, script.Workload, script.Linearizability})
		require.Equal(t, r.Fingerprint, scenariotest.Play(t, text, o).Fingerprint)
	})
	t.Run("a run reports every failure", func(t *testing.T) {
		o := with(t, storeHead+withWorkload, map[string]string{
			"singleton_driver_a": "always 'one: #1' false; always two false; always 'one: #1' false; echo boom; exit 7",
			"finally_a":          "sleep 1000",
		})
		r := scenariotest.Play(t, calmRun, o)
		require.Equal(t, []string{
			"assertion/one: #1", "assertion/two", "workload/command-failed", "workload/command-hung",
		}, failureIDs(r))
		require.Equal(t, "the command singleton_driver_a exited with code 7: boom", r.Others[1].Detail)
		expected := scenariotest.Play(t, strings.Replace(calmRun, "always: safety", `violates: "assertion/one: #1"`, 1), o)
		require.Equal(t, scenarios.Pass, expected.Verdict, expected.Line())
	})
	t.Run("an explanation shows the command that failed an assertion", func(t *testing.T) {
		o := with(t, storeHead+withWorkload, map[string]string{
			"anytime_a":          "while sleep 0.3; do echo bystander; (( ++n < 5 )) || break; done",
			"singleton_driver_a": "sleep 1; echo took job 7; (always once false); echo later",
		})
		file := scenariotest.Parse(t, calmRun)
		r := file.Run(1, o)
		scenariotest.RequireViolation(t, r, script.Assertion, `always "once" is false on workload in singleton_driver_a`)
		x := file.Again(&r, o).Explain()
		require.Contains(t, x.Text(), "on workload in singleton_driver_a")
		require.Contains(t, x.Text(), "last output of the command:\n  took job 7\n")
		require.Contains(t, x.Text(), "--log")
		require.NotContains(t, x.Text(), "later")
		require.NotContains(t, x.Text(), "bystander")
	})
	t.Run("an eventually command kills the drivers and their children", func(t *testing.T) {
		o := with(t, storeHead+withWorkload, map[string]string{
			"parallel_driver_a": "(while sleep 0.5; do echo >> ticks; done) & wait",
			"eventually_a":      `rm ticks && sleep 1 && always 'nothing else runs' test ! -e ticks`,
		})
		r := scenariotest.Play(t, calmRun, o)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, map[string]assertion.Status{
			"eventually_a": assertion.Held, "nothing else runs": assertion.Held, "parallel_driver_a": assertion.NeverTrue,
		}, statuses(r))
	})
	t.Run("a workload without assertions is flagged", func(t *testing.T) {
		const alone = "name: store\ncommand: [./store, \"-name={name}\"]\n"
		r := scenariotest.Play(t, calmRun, with(t, alone+withWorkload, map[string]string{"serial_driver_a": "reaches n1"}))
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.EqualValues(t, 1, r.Assertions.Silent)
		require.Contains(t, r.NotJudged, "assertion: no program evaluated an assertion")
	})
	t.Run("the set-up waits for the signal", func(t *testing.T) {
		const signal = `echo '{"antithesis_setup": {"status": "complete"}}' > $ANTITHESIS_SDK_LOCAL_OUTPUT`
		const text = storeHead + "workload: {commands: tests, command: [tests/helper_start], timeout: 20s}\n"
		driver := "always 'set up' test -e done"
		start := "sleep 9; touch done; " + signal
		o := with(t, text, map[string]string{"helper_start": start, "singleton_driver_a": driver})
		requireAllHeld(t, scenariotest.Play(t, calmRun, o), 2)
		r := scenariotest.Play(t, calmRun, with(t, text, map[string]string{"helper_start": "", "singleton_driver_a": driver}))
		require.Equal(t, scenarios.Error, r.Verdict)
		require.Contains(t, r.Detail, "no program has reported setup_complete after 20s")
	})
	t.Run("a malformed line is an error", func(t *testing.T) {
		o := with(t, storeHead+withWorkload, map[string]string{"anytime_a": "echo ok >> $ANTITHESIS_SDK_LOCAL_OUTPUT"})
		r := scenariotest.Play(t, calmRun, o)
		require.Equal(t, scenarios.Error, r.Verdict)
		require.Contains(t, r.Detail, "workload: malformed assertion output")
	})
	t.Run("a view follows the node's directory", func(t *testing.T) {
		const text = `name: store
command: [tests/helper_server, "-name={name}"]
log: {leader: 'leader of term (?P<term>\d+)'}
workload: {commands: tests, views: ["n1:/node/sub:/mnt/one"]}
`
		o := with(t, text, map[string]string{
			"helper_server": `(sleep 3; mkdir -p sub/d; echo a > sub/d/f; sleep 2; echo b >> sub/d/f; mv sub/d sub/e) &
				exec /app/store "$@"`,
			"singleton_driver_a": `always empty test -z "$(ls /mnt/one)"
				until test -e /mnt/one/d/f; do sleep 0.2; done
				always created test "$(< /mnt/one/d/f)" = a
				sleep 3; always changed test "$(cd /mnt/one; ls; cat e/f; stat -c %s e/f)" = $'e\na\nb\n4'`,
		})
		requireAllHeld(t, scenariotest.Play(t, calmRun, o), 4)
	})
	t.Run("a server asserts, and a power failure loses nothing", func(t *testing.T) {
		text := strings.Replace(httpStore, "./store", "tests/helper_server", 1)
		o := with(t, text, map[string]string{
			"helper_server": `always 'first boot' test ! -e journal; rm $ANTITHESIS_SDK_LOCAL_OUTPUT
				always 'recreated' true; exec /app/store "$@"`,
		})
		r := scenariotest.Play(t, strings.Replace(powerFailure, "crash: all", "crash: n1", 1), o)
		scenariotest.RequireViolation(t, r, script.Assertion, `always "first boot" is false on n1`)
		require.Equal(t, []raftdef.NodeID{1}, r.Nodes)
		require.Equal(t, assertion.Held, statuses(r)["recreated"])
	})
}

func TestCRLFInAnImageIsRefused(t *testing.T) {
	nativetest.Require(t)
	const dir, script = "opt/antithesis/test/v1/main/", "#!/bin/sh\n"
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	for _, name := range []string{"anytime_b", "helper_b.sh"} {
		layer := imagetest.Tar(t, imagetest.File("start", script), imagetest.File(dir+"anytime_a", script),
			imagetest.File(dir+name, script+"true\r\n"))
		saved := imagetest.Save(t, imagetest.Image{Tags: []string{"a:latest"}, Layers: [][]byte{layer}})
		t.Setenv(image.SourcesVariable, saved)
		file := filepath.Join(t.TempDir(), "a.yaml")
		require.NoError(t, os.WriteFile(file, []byte("name: a\nimage: a\ncommand: [/start]\n"), 0o600))
		_, err := project.Open(file)
		require.ErrorContains(t, err, dir+name+":2 ends in CRLF")
	}
}

func TestAssertionsUnderANameWithCRAreAnError(t *testing.T) {
	t.Parallel()
	nativetest.Require(t)
	file := filepath.Join(t.TempDir(), "a.yaml")
	text := "name: a\ncommand: [/bin/sh, -c, \"echo >> $ANTITHESIS_SDK_LOCAL_OUTPUT\\r\\nsleep 100\"]\n"
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	_, err := project.Open(file)
	require.ErrorContains(t, err, "probably from a script with CRLF line endings")
}

func TestBadWorkloads(t *testing.T) {
	t.Parallel()
	nativetest.Require(t)
	for _, c := range []struct {
		keys, name, text string
		mode             os.FileMode
		want             string
	}{
		{"commands: nowhere", "anytime_a", prelude, 0o700, "a.yaml:3: workload.commands: expected a directory"},
		{"commands: tests", "notes.txt", "", 0o600, "tests has no command"},
		{"commands: tests", "finally_a", prelude, 0o700, "tests has nothing to run during the faults"},
		{"commands: tests", "anytime_a", prelude, 0o600, "chmod +x"},
		{"commands: tests", "anytime_a", "echo\n", 0o700, "nor a script with a #! line"},
		{"commands: tests", "anytime_a", "#!/bin/sh\r\n", 0o700, "CRLF"},
		{"commands: tests", "anytime_a", "#!/usr/bin/env bash\r\n", 0o700, "anytime_a:1 ends in CRLF"},
		{"commands: tests", "anytime_a", "#!/bin/sh\ntrue\r\n", 0o700, "anytime_a:2 ends in CRLF"},
		{"commands: tests", "anytime_a", "#!/usr/bin/env no-such-shell\n", 0o700, "no-such-shell"},
		{"commands: tests", "paralel_driver_a", prelude, 0o700, "begin its name with parallel_driver_"},
		{"commands: tests, template: b", "anytime_a", prelude, 0o700, `no template "b"; found tests`},
		{"commands: tests, ready: now", "anytime_a", prelude, 0o700, `unknown value of ready "now"`},
		{"commands: tests, interval: 1ms", "anytime_a", prelude, 0o700, "at least 10ms"},
		{"commands: tests, views: [/node]", "anytime_a", prelude, 0o700, "such as n1:/node"},
		{"parallel: 2", "anytime_a", prelude, 0o700, "workload needs commands"},
	} {
		dir := t.TempDir()
		require.NoError(t, os.Mkdir(filepath.Join(dir, "tests"), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "tests", c.name), []byte(c.text), c.mode))
		text := "name: a\ncommand: [sleep, \"9\"]\nworkload: {" + c.keys + "}\n"
		require.NoError(t, os.WriteFile(filepath.Join(dir, "a.yaml"), []byte(text), 0o600))
		_, err := project.Open(filepath.Join(dir, "a.yaml"))
		require.ErrorContains(t, err, c.want)
	}
}

// TestDocumentedLock runs the example of docs/servers.md, as it is and with the bug that the page suggests.
func TestDocumentedLock(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	example, err := os.ReadFile("../../../examples/lock/parallel_driver_lock.py")
	require.NoError(t, err)
	program := string(example)
	require.LessOrEqual(t, strings.Count(program, "\n"), 30)
	etcd, err := os.ReadFile("../serverfile/builtin/etcd.yaml")
	require.NoError(t, err)
	run := func(program string) scenarios.Result {
		dir := t.TempDir()
		require.NoError(t, os.Mkdir(filepath.Join(dir, "lock"), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "lock", "parallel_driver_lock.py"), []byte(program), 0o700))
		text := string(etcd) + "workload: {commands: lock, parallel: 8}\n"
		require.NoError(t, os.WriteFile(filepath.Join(dir, "etcd.yaml"), []byte(text), 0o600))
		return scenariotest.Play(t, `
duration: 5s
cluster: {nodes: 3, election_timeout: 500ms..1s, heartbeat: 100ms}
timeline: [{during: 3s..4s, crash: leader}]
expect: [{always: safety}]
`, open(t, filepath.Join(dir, "etcd.yaml")))
	}
	requireAllHeld(t, run(program), 3)
	broken := run(strings.Replace(program, "    if got:", "    if True:", 1))
	scenariotest.RequireViolation(t, broken, script.Assertion, "one holder at a time")
}

func TestTemplatesInComposeImages(t *testing.T) {
	nativetest.Require(t)
	binary := filepath.Join(t.TempDir(), "store")
	nativetest.Build(t, binary, "./testdata/store")
	const dir, script = "opt/antithesis/test/v1/main/", "#!/bin/bash\n"
	shell := strings.TrimPrefix(prelude, script)
	base := imagetest.Tar(t, imagetest.Programs(t, "bash", "sleep")...)
	storeLayer := imagetest.Tar(t, imagetest.Copy(t, "store", binary), imagetest.Dir("data"),
		imagetest.File(dir+"anytime_on_node", script+shell+"always 'runs in the node' test -e /store"))
	testLayer := imagetest.Tar(t,
		imagetest.File("start", script+`sleep 2; echo '{"antithesis_setup": {"status": "complete"}}' >> `+
			"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl; exec sleep 1000"),
		imagetest.File(dir+"singleton_driver_a", script+shell+"sleep 5; always 'has the environment' reaches $TARGET"),
		imagetest.File(dir+"finally_a",
			script+shell+"always 'sees the volume' test -f /seen/journal -a -f /nodes/b/data/journal"),
		imagetest.File(dir+"helper_a", script), imagetest.File(dir+"check", script))
	t.Setenv(image.SourcesVariable, imagetest.Save(t,
		imagetest.Image{Tags: []string{"store:latest"}, Layers: [][]byte{base, storeLayer}},
		imagetest.Image{Tags: []string{"tests:latest"}, Layers: [][]byte{base, testLayer}}))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	file := filepath.Join(t.TempDir(), "compose.yaml")
	require.NoError(t, os.WriteFile(file, []byte(`services:
  a: {image: store, command: [/store, -name=n1], working_dir: /data, volumes: ["one:/data"]}
  b: {image: store, command: [/store, -name=n2], working_dir: /data}
  c: {image: store, command: [/store, -name=n3], working_dir: /data}
  tests: {image: tests, command: [/start], environment: {TARGET: b}, volumes: ["one:/seen"]}
volumes: {one: {}}
x-raftsim: {nodes: [a, b, c], client: none, log: {leader: 'leader of term (?P<term>\d+)'}}
`), 0o600))
	under, notes, err := project.OpenContext(t.Context(), file)
	require.NoError(t, err)
	require.Contains(t, notes, "workload: /"+dir+"check is not run, because its name has no known prefix")
	requireAllHeld(t, scenariotest.Play(t, calmRun, scenarios.Options{Subject: under}), 6)
}

func TestSetUpAwaitsALeaderThatOnlyMessagesShow(t *testing.T) {
	t.Parallel()
	o := open(t, addCommands(t, build(t, "elector")(electorFile+"election_timeout: 300ms..600ms\n"+withWorkload),
		map[string]string{
			"first_a":            `always 'a vote was cast' grep -q '"Vote":"node' /nodes/*/app/data/state`,
			"singleton_driver_a": "",
		}))
	requireAllHeld(t, scenariotest.Play(t, calmRun, o), 3)
}
