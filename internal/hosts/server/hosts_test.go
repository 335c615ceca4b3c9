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
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// agentFile is a server whose n1 claims to lead. Tests append keys to it.
const agentFile = `name: agent
command: [./agent, "serve=:7000", "say=I am {name}"]
log: {leader: I am n1}
wire: none
`

// buildAgent is like build, for a directory with both the agent and the elector.
func buildAgent(t *testing.T) func(text string) string {
	t.Helper()
	file, elector := build(t, "agent"), filepath.Join(t.TempDir(), "elector")
	nativetest.Build(t, elector, "./testdata/elector")
	return func(text string) string {
		path := file(text)
		require.NoError(t, os.Link(elector, filepath.Join(filepath.Dir(path), "elector")))
		return path
	}
}

// transcript is the log of a run.
type transcript struct {
	lines []string
	times []time.Duration
}

// when returns the times of the lines that match a pattern.
func (l *transcript) when(pattern string) (times []time.Duration) {
	matcher := regexp.MustCompile(pattern)
	for i, line := range l.lines {
		if matcher.MatchString(line) {
			times = append(times, l.times[i])
		}
	}
	return times
}

// during counts the lines in an interval of seconds that match a pattern.
func (l *transcript) during(from, to float64, pattern string) (count int) {
	for _, at := range l.when(pattern) {
		if from <= at.Seconds() && at.Seconds() < to {
			count++
		}
	}
	return count
}

// once returns the time of the only line that matches a pattern.
func (l *transcript) once(t *testing.T, pattern string) time.Duration {
	t.Helper()
	times := l.when(pattern)
	require.Len(t, times, 1, "%s in\n%s", pattern, strings.Join(l.lines, "\n"))
	return times[0]
}

// runLogged runs a timeline on three nodes.
func runLogged(t *testing.T, o scenarios.Options, duration, timeline string) (scenarios.Result, *transcript) {
	t.Helper()
	log := &transcript{}
	o.Log = func(at time.Duration, _ raftdef.NodeID, line string) {
		log.lines, log.times = append(log.lines, line), append(log.times, at)
	}
	text := "duration: " + duration + "\ncluster: {nodes: 3}\n"
	if timeline != "" {
		text += "timeline: [" + timeline + "]\n"
	}
	return scenariotest.Play(t, text, o), log
}

func TestHosts(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildAgent(t)
	for name, test := range map[string]func(*testing.T, func(string) string){
		"further hosts fail with their node":           testFurtherHosts,
		"a further host's messages are the node's":     testRaftOnFurtherHost,
		"services see no fault of the nodes":           testServices,
		"addresses, names and published ports":         testAddresses,
		"processes, init commands and tmpfs":           testProcesses,
		"depends_on orders the first start":            testStartOrder,
		"a restart policy covers only failed starts":   testRestartPolicy,
		"a supervisor hides no failure of its server":  testSupervisor,
		"a master may replace its worker":              testReplacedWorker,
		"a loop hides no panic in recovery":            testPanicBeforeListening,
		"a script's child ends with the script":        testOrphans,
		"every node can have its own command and port": testFixedSize,
		"a failed start-up says what to do":            testStartupMessages,
	} {
		t.Run(name, func(t *testing.T) { test(t, file) })
	}
}

func testFurtherHosts(t *testing.T, file func(string) string) {
	o := open(t, file(agentFile+`
init: [{command: [./agent, count=boots, exit=0]}]
hosts:
  side:
    command: [./agent, count=boots, count=boots, "poll=http://{name}:7000", "poll=http://n3:7000"]
`))
	const timeline = "{during: 1s..2s, partition: [[n1], rest]}, {during: 3s..4s, crash: n1}, {during: 5s..6s, pause: n1}"
	var saved string
	o.AtEnd = func(r *scenarios.Run) {
		saved = filepath.Join(t.TempDir(), "data")
		require.NoError(t, r.World().Resource().(interface{ SaveData(string) error }).SaveData(saved))
	}
	r, log := runLogged(t, o, "7s", timeline)
	requireVerdict(t, scenarios.Pass, r)
	require.Positive(t, log.during(0, 1, "^n1 n1-side: got n3"))
	require.Zero(t, log.during(1.1, 2, "^n1 n1-side: got n3"), "the partition applies")
	require.Positive(t, log.during(1.1, 2, "^n1 n1-side: got n1"), "but not within the node")
	require.Zero(t, log.during(3, 4, "^n1 n1-side"))
	require.Positive(t, log.during(4, 5, "^n1 n1-side: got n3"))
	require.Zero(t, log.during(5, 6, "^n1 n1-side"))
	require.Positive(t, log.during(6, 7, "^n1 n1-side: got n1"))

	log.once(t, "^n1 boots is 2")
	log.once(t, "^n1 n1-side: boots is 4")
	for name, want := range map[string]string{"n1/boots": "..", "n1-side/boots": "....", "n2-side/boots": ".."} {
		text, err := os.ReadFile(filepath.Join(saved, name))
		require.NoError(t, err)
		require.Equal(t, want, string(text), name)
	}
	again, _ := runLogged(t, o, "7s", timeline)
	require.Equal(t, r.Fingerprint, again.Fingerprint)
}

func testRaftOnFurtherHost(t *testing.T, file func(string) string) {
	const text = `name: pair
command: [./agent, "serve=:80", "poll=http://raft{id}:7000"]
peer: "raft{id}:7000"
subnet: 10.5.0.0/24
hosts:
  raft:
    service: "raft{id}"
    command: [./elector]
    data: [/app/data]
    files: [{path: peers.conf, text: "{ip}:7000\n{others|lines}"}]
services:
  monitor: {command: [./agent, "poll=http://raft1:7000"]}
election_timeout: 300ms..600ms
`
	outage := strings.Replace(leaderCrash, "2s..4s, crash: leader", "2s..2100ms, crash: all", 1)
	requireVerdict(t, scenarios.Pass, scenariotest.Play(t, outage, open(t, file(text))))
	r := scenariotest.Play(t, outage, open(t, file(strings.Replace(text, "./elector", "./elector, -bug=forget", 1))))
	require.Equal(t, "durable-promises", r.Property, r.Line())
}

func testServices(t *testing.T, file func(string) string) {
	o := open(t, file(agentFile+`args: ["poll=http://proxy"]
peer: "{name}"
services:
  proxy: {command: [./agent, "serve=:80", "say=peers {peers}", "poll=http://n1:7000", "poll=http://n2:7000"]}
  monitor: {command: [./agent, sleep=200ms, "get=http://proxy", exit=3]}
`))
	r, log := runLogged(t, o, "7s",
		"{during: 1s..2s, partition: [[n1], rest]}, {during: 3s..4s, crash: all}, {during: 5s..6s, pause: n1}")
	requireVerdict(t, scenarios.Pass, r)
	log.once(t, "^proxy: peers n1,n2,n3$")
	log.once(t, "^monitor: got proxy")
	for _, pattern := range []string{"^proxy: got n1", "^proxy: got n2", "^n1 got proxy"} {
		require.GreaterOrEqual(t, log.during(1, 2, pattern), 4, pattern)
	}
	require.Zero(t, log.during(3.1, 4, "^proxy: got"))
	require.Positive(t, log.during(3.1, 4, "^proxy: failed"), "the service is not crashed")
	require.Zero(t, log.during(5.1, 6, "^proxy: got n1"), "a paused node does not answer")
	require.Positive(t, log.during(5.1, 6, "^proxy: got n2"))
	require.Positive(t, log.during(6, 7, "^proxy: got n1"))
	require.Contains(t, strings.Join(r.Warnings, "\n"), "monitor exited with code 3")
}

func testAddresses(t *testing.T, file func(string) string) {
	r, log := runLogged(t, open(t, file(agentFile+`
hostnames: ["box{id}"]
aliases: [raft]
ip: ["10.5.0.{id+10}", "10.6.0.{id}"]
ports: ["{id+8000}:7000"]
services:
  probe:
    extra_hosts: {outside: host-gateway, second: 10.6.0.2}
    command: [./agent, sleep=500ms, lookup=raft, lookup=probe, "get=http://10.5.0.11:7000", "get=http://second:7000",
      "get=http://outside:8003", "get=http://host.docker.internal:8003", exit=0]
`)), "1s", "")
	requireVerdict(t, scenarios.Pass, r)
	log.once(t, `^probe: raft is \[10.5.0.11 10.5.0.12 10.5.0.13\]`)
	log.once(t, `^probe: probe is \[10.5.0.2\]`)
	log.once(t, "^probe: got box1")
	log.once(t, "^probe: got box2")
	require.Len(t, log.when("^probe: got box3"), 2)
}

func testProcesses(t *testing.T, file func(string) string) {
	o := open(t, file(agentFile+`env: {A: host, B: host}
tmpfs: [/scratch]
init:
  - {command: [./agent, count=db, sleep=100ms, exit=0], creates: db}
  - {command: [./agent, count=/scratch/boots, exit=0]}
processes:
  helper: {command: [./agent, "say=$A $B", sleep=100ms, "get=http://localhost:7000"], env: {B: own}}
nodes:
  n2: {processes: {helper: {args: [count=boots, after=1]}}}
`))
	r, log := runLogged(t, o, "3s", "{during: 1s..2s, crash: n1}")
	requireVerdict(t, scenarios.Pass, r)
	require.Less(t, log.once(t, "^n1 db is")+100*time.Millisecond, log.when("^n1 I am")[0])
	require.Len(t, log.when("^n1 /scratch/boots is 1"), 2)
	require.Len(t, log.when("^n1 helper: host own"), 2)
	require.Len(t, log.when("^n1 helper: got n1"), 2)

	r, _ = runLogged(t, o, "3s", "{during: 1s..2s, crash: n2}")
	requireVerdict(t, scenarios.Violation, r)
	require.Contains(t, r.Line(), "helper exited with code 1: giving up")
}

func testStartOrder(t *testing.T, file func(string) string) {
	o := open(t, file(agentFile+`
depends_on: {db: healthy, setup: completed}
nodes:
  n1: {depends_on: {n3: started}}
services:
  db:
    command: [./agent, sleep=1500ms, "serve=:80", say=ready]
    healthcheck: {command: [./agent, "get=http://localhost", exit=0], interval: 30s}
  setup: {command: [./agent, sleep=500ms, say=done, exit=0], depends_on: {db: healthy}}
`))
	require.Greater(t, o.Subject.Timing.Startup, 2*time.Second, "deadlines allow for the order")
	r, log := runLogged(t, o, "5s", "{during: 4s..4100ms, crash: n2}")
	requireVerdict(t, scenarios.Pass, r)
	require.Greater(t, log.once(t, "^setup: done"), log.once(t, "^db: ready")+500*time.Millisecond)
	require.Greater(t, log.once(t, "^n3 I am"), log.once(t, "^setup: done"))
	require.Equal(t, 1, log.during(4.1, 4.3, "^n2 I am"))

	_, log = runLogged(t, o, "5s", "{at: 100ms, crash: n3}")
	log.once(t, "^n1 I am")
}

func testRestartPolicy(t *testing.T, file func(string) string) {
	withSteps := func(steps string) scenarios.Options {
		return open(t, file(agentFile+"restart: on-failure\n"+
			`nodes: {n1: {command: [./agent, count=starts, `+steps+`]}}`))
	}
	r, log := runLogged(t, withSteps(`until=3, "serve=:7000", "say=I am n1"`), "2s", "")
	requireVerdict(t, scenarios.Pass, r)
	require.InDelta(t, 200*time.Millisecond, log.once(t, "starts is 3")-log.once(t, "starts is 2"), 2e7)
	require.Contains(t, strings.Join(r.Warnings, "\n"), "n1: restarted by its restart policy: agent exited with code 1")

	r, _ = runLogged(t, withSteps(`"serve=:7000", "say=I am n1", sleep=1500ms, "get=http://n2:7000", exit=2`), "3s",
		"")
	requireVerdict(t, scenarios.Violation, r)
	require.Contains(t, r.Line(), "exited with code 2")

	broken := withSteps(`after=1, "serve=:7000", "say=I am n1"`)
	r, _ = runLogged(t, broken, "5s", "{during: 1s..1100ms, crash: n1}")
	requireVerdict(t, scenarios.Violation, r)
	require.Contains(t, r.Line(), "giving up")

	r, log = runLogged(t, withSteps(`sleep=600ms, "get=http://n2:7000", "serve=:7000", "say=I am n1"`), "16s",
		"{during: 1s..1100ms, crash: n1}, {during: 1s..9s, crash: n2}")
	requireVerdict(t, scenarios.Pass, r)
	require.Greater(t, log.during(1, 9, "^n1 starts is"), 5, "a peer that is down accounts for the crash loop")
	require.Equal(t, 1, log.during(9, 16, "^n1 I am"))
}

func testSupervisor(t *testing.T, file func(string) string) {
	const serve = "/app/agent serve=:7000 'say=I am n1' "
	const failLater = "sleep=2500ms get=http://n2:7000 say=oops exit=2"
	withScript := func(script string) scenarios.Options { return wrapped(t, file, script) }
	r, _ := runLogged(t, withScript("while :; do "+serve+failLater+"; echo again; done"), "4s", "")
	requireVerdict(t, scenarios.Violation, r)
	require.Contains(t, r.Line(), "n1 halted: agent exited with code 2: oops")

	r, _ = runLogged(t, withScript(serve+"& /app/agent serve=:7001 "+failLater+" 2>/tmp/log; wait"), "4s", "")
	require.Contains(t, r.Line(), "exited with code 2: oops", "the reason is the server's, wherever its output goes")

	const helperPanics = "echo 'panic: runtime error: of a helper'; "
	const ownLog = "/app/agent log=/dev/stderr serve=:7000 'say=I am n1' "
	for name, script := range map[string]string{
		"a helper's earlier output":   helperPanics + serve + failLater + "; true",
		"a helper's later output":     serve + failLater + " & sleep 1; " + helperPanics + "wait",
		"a log with a new descriptor": helperPanics + ownLog + failLater + "; true",
		"such a log through a pipe":   ownLog + failLater + " 2>&1 | cat",
	} {
		r, _ = runLogged(t, withScript(script), "4s", "")
		require.Contains(t, r.Line(), "exited with code 2: oops", name)
	}

	const stopAndRestart = " & sleep 2; kill $!; wait; " + serve
	const panics = "term=2 sleep=1s prompt=stopping... 'say=panic: oops' 'say=I am n1'"
	r, _ = runLogged(t, withScript(serve+panics+stopAndRestart), "4s", "")
	require.Contains(t, r.Line(), "exited with code 2: panic: oops", "a request to stop excuses no panic")

	for name, script := range map[string]string{
		"a server that its script stops": helperPanics + ownLog + "term=2" + stopAndRestart,
		"a temporary server before Raft": "/app/agent serve=:7000 exit=2; " + serve,
		"a helper that serves nothing":   serve + "& /app/agent " + failLater + "; wait",
	} {
		r, _ = runLogged(t, withScript(script), "4s", "")
		require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", name, r.Line())
	}

	const slowStop = "trap '/app/agent serve=:7001 exit=1; echo stopped; exit' TERM; "
	r, log := runLogged(t, withScript(slowStop+serve+"& wait"), "4s", "{during: 1s..3s, stop: n1}")
	requireVerdict(t, scenarios.Pass, r)
	log.once(t, "^n1 stopped")
}

// wrapped opens agents whose n1 runs a shell script.
func wrapped(t *testing.T, file func(string) string, script string) scenarios.Options {
	t.Helper()
	return open(t, file(agentFile+`nodes: {n1: {command: [/bin/sh, -c, "`+script+`"]}}`))
}

func testReplacedWorker(t *testing.T, file func(string) string) {
	const serve = "/app/agent serve=:7000 'say=I am n1' "
	for _, signal := range []string{"ABRT", "QUIT"} {
		script := serve + "term=1 & sleep 2; kill -" + signal + " $!; wait; " + serve
		r, log := runLogged(t, wrapped(t, file, script), "4s", "")
		requireVerdict(t, scenarios.Pass, r)
		require.Equal(t, 1, log.during(2, 3, "^n1 I am"), signal)
	}
	r, _ := runLogged(t, wrapped(t, file, serve+"term=1 sleep=2s get=http://n2:7000 abort; "+serve), "4s", "")
	require.Contains(t, r.Line(), "n1 halted: agent exited with code 1")
}

func testPanicBeforeListening(t *testing.T, file func(string) string) {
	const serve, reboot = " serve=:7000 'say=I am n1'", "{during: 1s..1100ms, crash: n1}"
	loop := func(steps string) string { return "while :; do /app/agent " + steps + "; sleep 0.2; done" }
	for _, steps := range []string{
		"count=boots corrupt=1" + serve,
		"count=boots corrupt=1 log=/dev/stdout" + serve + " 2>/tmp/log",
		"count=boots serve=:7000 corrupt=1 'say=I am n1'",
	} {
		r, _ := runLogged(t, wrapped(t, file, loop(steps)), "4s", reboot)
		require.Contains(t, r.Line(), "n1 halted: agent exited with code 2: panic: corrupt log", steps)
	}

	const helper = "/app/agent count=boots corrupt=1 exit=0"
	for name, script := range map[string]string{
		"a server that needs its peer":   loop("sleep=100ms need=http://n2:7000" + serve),
		"helpers that panic once each":   helper + "; " + helper + " say=other; /app/agent" + serve,
		"a helper beside a running node": "/app/agent" + serve + " & sleep 0.5; " + loop("corrupt=-1"),
	} {
		r, log := runLogged(t, wrapped(t, file, script), "5s", reboot+", {during: 1s..3s, crash: n2}")
		require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", name, r.Line())
		require.Equal(t, 1, log.during(1, 5, "^n1 I am"), name)
	}

	const connects = "/app/agent sleep=500ms need=http://n2:7000 count=boots corrupt=1" + serve + "; /app/agent" + serve
	_, log := runLogged(t, wrapped(t, file, connects), "3s", reboot)
	require.NotEmpty(t, log.when("before the server was up, a child process exited with code 2: panic: corrupt log"))
}

func testOrphans(t *testing.T, file func(string) string) {
	o := open(t, file(strings.Replace(agentFile, `[./agent, "serve=:7000", "say=I am {name}"]`,
		`[/bin/sh, -c, "/app/agent serve=:7000 'say=I am {name}' & /app/agent sleep=1s exit=0"]`, 1)+"restart: always"))
	r, log := runLogged(t, o, "2s", "")
	requireVerdict(t, scenarios.Pass, r)
	require.Equal(t, 1, log.during(1, 2, "^n1 I am"), "the port is free again")
}

func testFixedSize(t *testing.T, file func(string) string) {
	r := scenariotest.Play(t, strings.Replace(leaderCrash, "nodes: 5", "nodes: 4", 1), open(t, file(`name: four
size: 4
peer: "{service}:{port}"
data: [/app/data]
files: [{path: peers.conf, text: ":{port}\n{others|lines}"}]
election_timeout: 300ms..600ms
nodes:
  n1: {service: alpha, port: 5001, command: [./elector]}
  n2: {service: beta, port: 6000, command: [./elector]}
  n3: {service: gamma, port: 5003, command: [./elector]}
  n4: {service: delta, port: 5001, command: [./elector]}
`)))
	requireVerdict(t, scenarios.Pass, r)
}

func testStartupMessages(t *testing.T, file func(string) string) {
	const noLeader = "nodes: {n1: {command: [./agent, "
	for extra, want := range map[string]string{
		"nodes: {n2: {command: [./agent, say=oops, exit=4]}}": `n2: agent exited with code 4: oops; check its command`,
		"hosts: {job: {command: [./agent, exit=0]}}":          `n1-job exited with code 0.*belongs in init`,
		"init: [{command: [./agent, exit=5]}]":                `the init command on line 5 exited with code 5`,

		noLeader + "say=stuck]}}": `(?s)not listening on any TCP port; check the command and environment of n1.*stuck`,

		noLeader + `"serve=localhost:7000"]}, n2: {args: ["poll=http://n1:7000"]}}`: `listening only on localhost: ` +
			`127.0.1.1:7000 \(bind to 0.0.0.0`,
		noLeader + `"serve=:7000", "poll=http://10.9.9.9", "poll=http://db"]}}`: `(?s)addresses that no host has: ` +
			`10.9.9.9:80.*unresolved names: db`,
		noLeader + "count=/var/lib/state]}}\nrestart: always": `(?s)read-only paths: /var/lib/state.*n1 has exited \d+ times`,

		"depends_on: {job: completed}\nservices: {job: {command: [./agent, exit=7]}}": `job exited with code 7.*so n1 ` +
			`cannot start; see depends_on on line 5`,
		"depends_on: {job: completed}\nservices: {job: {command: [./agent]}}": `n1 is still waiting for job, which has ` +
			`not completed`,
		"depends_on: {db: healthy}\nservices: {db: {command: [./agent], healthcheck: " +
			"{command: [./agent, say=sick, exit=1], interval: 1s}}}": `db: not healthy after 3s: the health check exited ` +
			`with code 1: sick; fix the healthcheck on line 6`,
		"depends_on: {db: healthy}\nservices: {db: {command: [./agent, sleep=1s, say=oops, exit=3], restart: always, " +
			"healthcheck: {command: [./agent, exit=1], interval: 1s}}}": `not healthy after 3s, and does not stay up: ` +
			`db exited with code 3: oops`,
		"depends_on: {db: healthy}\nservices: {db: {command: [./agent], healthcheck: " +
			"{command: [./agent], interval: 1s, timeout: 2s}}}": `the health check, after 2s, was killed`,
	} {
		_, err := project.Open(file(agentFile + extra))
		require.Error(t, err, extra)
		require.Regexp(t, want, err.Error())
	}
}
