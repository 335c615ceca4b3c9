package server_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

const (
	storeHead = `name: store
command: [./store, "-name={name}"]
log: {leader: 'leader of term (?P<term>\d+)'}
`
	httpStore = storeHead + `client:
  http:
    write: {url: "http://{ip}:7000/{key}?set={value}"}
    read: {url: "http://{ip}:7000/{key}", missing: 404}
`
	commandStore = storeHead + "client:\n  command: [./store, -client]\n"

	powerFailure = `
duration: 5s
cluster: {nodes: 3}
clients: {count: 2, rate: 10/s, keys: 8}
timeline:
  - {at: 0s, disk: {unsynced: lost}}
  - {during: 2s..2500ms, crash: all}
expect: [{always: safety}, {history: linearizable}, {by: end, leader: elected}]
`
)

func open(t *testing.T, name string, args ...string) scenarios.Options {
	t.Helper()
	under, err := project.Open(name, args...)
	require.NoError(t, err)
	return scenarios.Options{Subject: under}
}

func requirePass(t *testing.T, r scenarios.Result) {
	t.Helper()
	require.Equal(t, scenarios.Pass, r.Verdict, "%s\n%s", r.Line(), r.Stack)
	require.Greater(t, r.Ops, 2*r.OpsUnknown, "most requests are answered")
}

// build builds a server in testdata. The returned function puts it and a server file into a new directory.
func build(t *testing.T, name string) func(text string) string {
	t.Helper()
	return buildFrom(t, "./testdata/"+name)
}

// buildFrom is build for the server in any directory.
func buildFrom(t *testing.T, source string) func(text string) string {
	t.Helper()
	nativetest.Require(t)
	name := filepath.Base(source)
	binary := filepath.Join(t.TempDir(), name)
	nativetest.Build(t, binary, source)
	return func(text string) string {
		dir := t.TempDir()
		require.NoError(t, os.Link(binary, filepath.Join(dir, name)))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name+".yaml"), []byte(text), 0o600))
		return filepath.Join(dir, name+".yaml")
	}
}

func TestVerdicts(t *testing.T) {
	t.Parallel()
	file := build(t, "store")
	t.Run("a correct server passes alike in any directory", func(t *testing.T) {
		r := scenariotest.Play(t, powerFailure, open(t, file(httpStore)))
		requirePass(t, r)
		require.Equal(t, r.Fingerprint, scenariotest.Play(t, powerFailure, open(t, file(httpStore))).Fingerprint)
	})
	t.Run("a trace names the kernel's timer as released traces do", func(t *testing.T) {
		o := open(t, file(httpStore))
		var trace strings.Builder
		o.Trace = func(e *sim.Event) { trace.WriteString(scenarios.TraceLine(e) + "\n") }
		scenariotest.Play(t, "duration: 100ms\ncluster: {nodes: 1}", o)
		require.Contains(t, trace.String(), "n1 has its kernel timer fire")
	})
	t.Run("a missing fsync survives a kill but not a power failure", func(t *testing.T) {
		o := open(t, file(httpStore), "-bug=no-sync")
		require.Equal(t, script.Linearizability, scenariotest.Play(t, powerFailure, o).Property)
		require.Contains(t, scenariotest.Parse(t, powerFailure).Explain(1, o).Rule, "a power failure undid changes")
		requirePass(t, scenariotest.Play(t, strings.Replace(powerFailure, "lost", "kept", 1), o))
	})
	t.Run("a majority must suffice only after the first answer", func(t *testing.T) {
		const outage = `
duration: 2s
cluster: {nodes: 3}
clients: {count: 1, rate: 10/s}
timeline: [{at: %s, crash: n1}]
expect: [{liveness: core}]
`
		o, stalls := open(t, file(httpStore)), false
		for seed := uint64(1); seed <= 20 && !stalls; seed++ {
			r := scenariotest.Parse(t, fmt.Sprintf(outage, "0s")).Run(seed, o)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			stalls = scenariotest.Parse(t, fmt.Sprintf(outage, "1s")).Run(seed, o).Property == script.Progress
		}
		require.True(t, stalls, "some seed heals a majority without n1")
	})
	t.Run("a server that has missed every answer need not form a majority", func(t *testing.T) {
		const text = `
duration: 2s
cluster: {nodes: 3}
clients: {count: 1, rate: 10/s}
timeline: [{at: 0s, crash: [n2, n3]}]
expect: [{liveness: core}]
`
		o := open(t, file(httpStore))
		for seed := uint64(1); seed <= 10; seed++ {
			r := scenariotest.Parse(t, text).Run(seed, o)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.Contains(t, strings.Join(r.NotExercised, "\n"), "all nodes were healed")
		}
	})
	t.Run("two leaders", func(t *testing.T) {
		require.Equal(t, "election-safety", scenariotest.Play(t, powerFailure, open(t, file(httpStore), "-bug=two-leaders")).Property)
	})
	t.Run("panic", func(t *testing.T) {
		r := scenariotest.Play(t, powerFailure, open(t, file(httpStore), "-bug=recovery"))
		require.Equal(t, script.NoPanic, r.Property)
		require.Contains(t, r.Detail, "store exited with code 2: panic: cannot recover")
		require.Contains(t, r.Stack, "main.misbehave")
	})
	t.Run("an unsupported system call is no violation", func(t *testing.T) {
		r := scenariotest.Play(t, powerFailure, open(t, file(httpStore), "-bug=syscall"))
		require.Equal(t, scenarios.Error, r.Verdict)
		require.Contains(t, r.Detail, "does not support")
	})
	t.Run("a client's error is definite only if the file says so", func(t *testing.T) {
		oneKey := strings.Replace(powerFailure, "10/s, keys: 8", "40/s, keys: 1", 1)
		requirePass(t, scenariotest.Play(t, oneKey, open(t, file(commandStore))))
		require.Equal(t, script.Linearizability, scenariotest.Play(t, oneKey, open(t, file(commandStore+"  definite: [11]"))).Property)
	})
	t.Run("a run that does not repeat shows the output that differs", func(t *testing.T) {
		path := file(httpStore)
		o, runs := open(t, path, "-bug=outside"), 0
		o.Start = func(*sim.World) {
			runs++
			require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(path), "outside"), fmt.Append(nil, runs), 0o600))
		}
		d := scenariotest.Parse(t, powerFailure).CheckDeterminism(1, o)
		require.NotNil(t, d)
		require.Regexp(t, `, output "n1 .*outside: 1"`, d.First)
		require.Contains(t, d.Second, `outside: 2"`)
	})
	t.Run("the seed orders the requests that waited for a paused server", func(t *testing.T) {
		const pause = `
duration: 3s
cluster: {nodes: 1}
clients: {count: 4, rate: 2/s, timeout: 5s, mix: {get: 100%}}
timeline: [{during: 1s..2s, pause: n1}]
expect: [{history: linearizable}]
`
		o, first := open(t, file(httpStore)), map[int]bool{}
		for seed := range uint64(16) {
			var asked, answered []sim.ClientID
			o.Each = func(_ *scenarios.Run, e *sim.Event) {
				if e.At >= 2*time.Second && e.Kind == sim.EventRequest {
					asked = append(asked, e.Client)
				} else if e.At >= 2*time.Second && e.Kind == sim.EventAnswer {
					answered = append(answered, e.Client)
				}
			}
			requirePass(t, scenariotest.Parse(t, pause+"network: {latency: 1ms}").Run(seed+1, o))
			first[slices.Index(asked, answered[0])] = true
		}
		require.GreaterOrEqual(t, len(first), 3)
	})
	t.Run("logs and the data of a crashed node", func(t *testing.T) {
		o, dir, log := open(t, file(httpStore)), t.TempDir(), ""
		o.StopAt = 2200 * time.Millisecond
		o.Log = func(_ time.Duration, _ raftdef.NodeID, line string) { log += line + "\n" }
		o.AtEnd = func(r *scenarios.Run) {
			require.NoError(t, r.World().Resource().(interface{ SaveData(string) error }).SaveData(dir))
			require.Regexp(t, `^n1  down, was leader  term \d+  boot 1$`, r.Nodes()[0].String())
		}
		scenariotest.Play(t, powerFailure, o)
		require.Regexp(t, "n1 .*leader of term", log)
		journal, err := os.ReadFile(filepath.Join(dir, "n1", "journal"))
		require.NoError(t, err)
		require.Contains(t, string(journal), "=c1-")
	})
}

func TestOpenExplainsMistakes(t *testing.T) {
	t.Parallel()
	file := build(t, "store")
	for _, c := range []struct{ old, new, want string }{
		{"./store", "no-such-store", `store.yaml:2: cannot find the program "no-such-store" on PATH`},
		{"-name=", "-nmae=", "exited with code 2: flag provided but not defined: -nmae.*the program is /.*/store"},
		{"./store", "./store, -bug=deaf", `(?s)not listening on any TCP port.*still warming up`},
		{"7000", "7001", `cannot connect to .*:7001.*listens on ports \[7000\]`},
		{"leader of", "boss of", `no output matches log.leader \(line 3\)`},
	} {
		_, err := project.Open(file(strings.Replace(httpStore, c.old, c.new, 1)))
		require.Error(t, err)
		require.Regexp(t, c.want, err.Error())
	}
}

func TestOpenListsBuiltinServers(t *testing.T) {
	_, err := project.Open("ectd")
	require.ErrorContains(t, err, "(etcd, nats, raftd)")
}

func TestCommandClientWithDeletesAndCounters(t *testing.T) {
	t.Parallel()
	const everyOperation = `
duration: 5s
cluster: {nodes: 3}
clients: {count: 2, rate: 20/s, keys: 2, mix: {get: 50%, put: 15%, append: 25%, delete: 10%}}
expect: [{always: safety}, {history: linearizable}]
`
	file := build(t, "store")
	o := open(t, file(commandStore+"  also: [delete, increment]"))
	require.True(t, o.Subject.Capabilities().Has(capability.Deletes|capability.Increments))
	requirePass(t, scenariotest.Play(t, everyOperation, o))

	o = open(t, file(commandStore+"  also: [delete, increment]"), "-bug=late-double-increment")
	require.Equal(t, "increment-repeated", scenariotest.Play(t, everyOperation, o).Code)
}
