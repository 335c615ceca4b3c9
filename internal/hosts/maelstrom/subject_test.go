package maelstrom_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/maelstrom"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/wal"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

type object = map[string]any

type message struct {
	Src, Dest string
	Body      object
}

// program is an in-process Maelstrom node: an in-memory store on n1, which the other nodes forward to.
type program struct {
	*maelstrom.Node
	t         *testing.T
	env       nodeenv.Env
	store     map[any]any
	intercept interceptor
}

// interceptor returns a reply to a client request, or nil to have it served normally.
type interceptor func(p *program, m message) object

func (*program) Timer(nodeenv.TimerID)        {}
func (*program) Synced(wal.SyncTicket, error) {}

func (p *program) run() {
	input := make([]byte, p.Unread())
	for line := range strings.Lines(string(input[:p.ReadStdin(input)])) {
		var m message
		require.NoError(p.t, json.Unmarshal([]byte(line), &m))
		out := message{m.Src, "n1", m.Body}
		if reply := p.serve(m); reply != nil {
			reply["in_reply_to"] = m.Body["msg_id"]
			out = message{m.Dest, m.Src, reply}
		}
		encoded, err := json.Marshal(out)
		require.NoError(p.t, err)
		require.NoError(p.t, p.Stdout(append(encoded, '\n')))
	}
}

func (p *program) serve(m message) object {
	b := m.Body
	if b["type"] == "init" {
		return object{"type": "init_ok"}
	}
	if reply := p.intercept(p, m); reply != nil || m.Dest != "n1" {
		return reply
	}
	switch value := p.store[b["key"]]; {
	case b["type"] == "read":
		return object{"type": "read_ok", "value": value}
	case b["type"] == "write":
		p.store[b["key"]] = b["value"]
		return object{"type": "write_ok"}
	case value != b["from"]:
		return object{"type": "error", "code": 22}
	}
	p.store[b["key"]] = b["to"]
	return object{"type": "cas_ok"}
}

func correct(*program, message) object { return nil }

func rejecting(types string, code int) interceptor {
	return func(_ *program, m message) object {
		if strings.Contains(types, m.Body["type"].(string)) {
			return object{"type": "error", "code": code}
		}
		return nil
	}
}

func subjectOf(t *testing.T, intercept interceptor, features ...string) *subject.Subject {
	profile := maelstrom.Profile{Features: features}
	return maelstrom.Subject("test", "1", profile, func(c maelstrom.Config) (maelstrom.Process, error) {
		p := &program{t: t, env: c.Env, store: map[any]any{}, intercept: intercept}
		c.Wake = p.run
		p.Node = maelstrom.NewNode(c)
		require.GreaterOrEqual(t, c.Options.Timeouts.ElectionMin, 150*time.Millisecond)
		p.run()
		return p, nil
	})
}

func TestStatedTimeoutsKeepTheFeaturesThatNeedTheSettings(t *testing.T) {
	const reply = `{"src":"%v","dest":"c0","body":{"type":"init_ok","in_reply_to":1,"features":["pre_vote"]}}` + "\n"
	profile := maelstrom.Profile{Timing: subject.Timing{ElectionMin: time.Second, ElectionMax: 2 * time.Second}}
	under := maelstrom.Subject("test", "1", profile, func(c maelstrom.Config) (maelstrom.Process, error) {
		c.Wake = func() {}
		p := &program{Node: maelstrom.NewNode(c)}
		input := make([]byte, p.Unread())
		if !strings.Contains(string(input[:p.ReadStdin(input)]), "election_timeout") {
			return nil, errors.New("init has no election_timeout")
		}
		return p, p.Stdout(fmt.Appendf(nil, reply, c.ID))
	})
	require.NotContains(t, under.Lacks, subject.PreVote)
}

func load(t *testing.T, more string) scenarios.File {
	path := filepath.Join(t.TempDir(), "test.yaml")
	require.NoError(t, os.WriteFile(path, []byte(`name: test
duration: 2s
cluster: {nodes: 3}
clients: {count: 3, rate: 20/s, timeout: 200ms, mix: {get: 40%, put: 40%, cas: 20%}}
expect:
  - history: linearizable
`+more), 0o666))
	f, err := scenarios.Load(path)
	require.NoError(t, err)
	return f
}

func run(t *testing.T, intercept interceptor, more string) scenarios.Result {
	return load(t, more).Run(1, scenarios.Options{Subject: subjectOf(t, intercept)})
}

func TestCorrectProgramPasses(t *testing.T) {
	for _, more := range []string{
		"network: {duplicate: 100%, latency: 1ms..40ms}",
		"network:\n  regions: {us: [n1, n2, c1], eu: [n3, c2], ap: c3}\n" +
			"  links: [{between: [all, all], duplicate: 100%, latency: 1ms..40ms}]",
		"timeline: [{at: 1s, wipe: n1}]",
		"timeline: [{at: 1s, crash: all}]", // nothing more is served until the cluster is healed
		"timeline: [{at: 0s, timeouts: {election: 5ms..20ms}}, {during: 1s..1.1s, crash: n2}]",
	} {
		r := run(t, correct, more)
		require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", more, r.Line())
	}
}

// The test program keeps its data on n1, so it fails the rule that a running quorum serves clients.
func TestProgramThatNeedsOneNodeFails(t *testing.T) {
	r := run(t, correct, "timeline: [{at: 0s, crash: n1}]")
	scenariotest.RequireViolation(t, r, script.Progress, "no put succeeded")
}

func TestRejectingProgramFails(t *testing.T) {
	for _, c := range []struct {
		types    string
		code     int
		property string
	}{
		{"read write cas", 11, "progress"}, {"read write cas", 13, "progress"}, {"read write cas", 20, "progress"},
		{"read", 13, "progress"}, {"cas", 10, "progress"}, {"cas", 14, "progress"},
		{"cas", 22, "linearizability"}, {"cas", 20, "linearizability"},
	} {
		r := run(t, rejecting(c.types, c.code), "")
		require.Equal(t, c.property, r.Property, "%v: %s", c, r.Line())
	}
}

func TestMissingLeaderNeedsEvidence(t *testing.T) {
	const expectLeader = "  - {by: 2s, leader: elected}\n"
	unavailable := func(from, to time.Duration) interceptor {
		return func(p *program, _ message) object {
			if now := p.env.Now(); from <= now && now < to {
				return object{"type": "error", "code": 11}
			}
			return nil
		}
	}
	const cutClients = "timeline: [{at: 300ms, cut: {from: clients, to: all}}]"
	r := run(t, unavailable(0, time.Second), expectLeader+cutClients)
	require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
	require.Equal(t, "leader-elected", run(t, unavailable(0, 3*time.Second), expectLeader).Property)
	require.Equal(t, "progress", run(t, unavailable(time.Second, time.Hour), "").Property)
}

func TestProgramWithoutDiskIsToldSo(t *testing.T) {
	r := run(t, correct, "timeline: [{during: 1s..1.1s, crash: n1}]")
	require.Equal(t, scenarios.Violation, r.Verdict)
	require.Contains(t, r.Detail, "never writes to disk")
	r = run(t, correct, "timeline: [{during: 1s..1.1s, crash: n2}]")
	require.Contains(t, strings.Join(r.NotExercised, "\n"), "never writes to disk")
}

func TestSlowFailoverSetsTheTiming(t *testing.T) {
	require.Zero(t, subjectOf(t, correct).Timing)
	slow := subjectOf(t, func(p *program, m message) object {
		if m.Dest == "n2" && p.env.Now() > 2*time.Second {
			return object{"type": "write_ok"}
		}
		return nil
	})
	require.Equal(t, 1800*time.Millisecond, slow.Timing.ElectionMin)
}

func TestCancelAbandonsARun(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var lastRead time.Duration
	under := subjectOf(t, func(p *program, m message) object {
		if m.Body["type"] == "read" {
			lastRead = p.env.Now()
			cancel()
		}
		return nil
	})
	jobs := []scenarios.Job{{File: load(t, ""), Seeds: script.Seeds{{First: 1, Last: 1}}}}
	options := scenarios.SweepOptions{Run: scenarios.Options{Subject: under}}
	summary := scenarios.Sweep(ctx, jobs, options, func(r scenarios.Result) { t.Error("delivered:", r.Line()) })
	require.True(t, summary.Interrupted)
	require.Less(t, lastRead, time.Second)
}

func TestIsolatedLeaderMustStepDownWithCheckQuorum(t *testing.T) {
	const isolated = `
duration: 6s
cluster: {nodes: 3, check_quorum: true}
clients: {count: 3, rate: 20/s, timeout: 200ms}
timeline: [{during: 1s..5s, partition: [n1, rest]}]
`
	alwaysLeads := func(p *program, m message) object {
		role := "follower"
		if m.Dest == "n1" {
			role = "leader"
		}
		state, err := json.Marshal(message{m.Dest, "raftsim", object{"type": "state", "role": role, "term": 1}})
		require.NoError(t, err)
		require.NoError(t, p.Stdout(append(state, '\n')))
		return nil
	}
	declared := scenarios.Options{Subject: subjectOf(t, alwaysLeads, subject.CheckQuorum)}
	scenariotest.RequireViolation(t, scenariotest.Play(t, isolated, declared), script.Promises, "still leads")
	r := scenariotest.Play(t, isolated, scenarios.Options{Subject: subjectOf(t, alwaysLeads)})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}
