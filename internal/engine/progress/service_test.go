package progress_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// queueing is a server whose Raft is healthy. Its leader appends an entry for every attempt of a client, and its state
// machine takes a time over each of them before it serves the request.
type queueing struct {
	scenariotest.Tapped
	env nodeenv.Env
	// pace is that time. If it is 0, the server applies its entries at once and serves nothing after the first second.
	pace time.Duration
	// showsApplied makes it an [operator.Applier], like a lab.
	showsApplied bool
	// answersEarly makes it acknowledge a write without waiting for its state machine.
	answersEarly bool
	// slowUntil, unless it is 0, is the time from which new entries take no time.
	slowUntil time.Duration

	queue    []queued
	freeAt   time.Duration
	appended uint64
}

type queued struct {
	client  nodeenv.ClientID
	request kv.Request
	index   raftdef.Index
	pace    time.Duration
	served  bool
}

// attemptSession marks the entries that stand for attempts.
const attemptSession = 1 << 40

type withoutAttempts struct{ nodeenv.Env }

func (e withoutAttempts) Answer(c nodeenv.ClientID, r *nodeenv.Response) {
	if r.Session != attemptSession {
		e.Env.Answer(c, r)
	}
}

func (p *queueing) Request(c nodeenv.ClientID, q *kv.Request) {
	if p.Replica.Core().Status().Role != raftdef.Leader || p.env.Now() < time.Second {
		p.Replica.Request(c, q)
		return
	}
	p.appended++
	p.Replica.Request(c, &kv.Request{Session: attemptSession, Seq: p.appended, Op: kv.Get, Key: "k"})
	if len(p.queue) == 0 {
		p.freeAt = p.env.Now()
	}
	if p.pace == 0 {
		return
	}
	next := queued{client: c, request: *q, index: p.Replica.Core().Status().LastIndex}
	if p.slowUntil == 0 || p.env.Now() < p.slowUntil {
		next.pace = p.pace
	}
	if p.answersEarly && q.Op != kv.Get {
		next.served = true
		p.Replica.Request(c, q)
	}
	p.queue = append(p.queue, next)
}

func (p *queueing) Receive(from raftdef.NodeID, m nodeenv.Message) {
	p.Tapped.Receive(from, m)
	for len(p.queue) > 0 && p.env.Now() >= p.freeAt+p.queue[0].pace {
		next := p.queue[0]
		p.queue = p.queue[1:]
		p.freeAt += next.pace
		if !next.served {
			p.Replica.Request(next.client, &next.request)
		}
	}
}

func (p *queueing) LastApply() (time.Duration, bool) { return p.freeAt, p.showsApplied }

func (p *queueing) AppliedIndex() raftdef.Index {
	if len(p.queue) > 0 {
		return p.queue[0].index - 1
	}
	return p.Replica.Core().Status().Commit
}

func playQueueing(t *testing.T, clients string, model queueing) scenarios.Result {
	o := scenariotest.OnTheWire(func(*raftdef.Message) bool { return false })
	o.Subject.Declared.Have |= capability.KeyValue
	boot := o.Subject.Boot
	o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
		inner, err := boot(id, withoutAttempts{env}, options)
		p := model
		p.Tapped, p.env = inner.(scenariotest.Tapped), env
		return &p, err
	}
	const text = "duration: 3s\ncluster: {nodes: 3, snapshot_every: 100000}\ntimeline: [{at: 0s, timeout: n1}]\n" +
		"expect: {liveness: core}\nclients: "
	return scenariotest.Play(t, text+clients, o)
}

func TestRetriesGiveAStuckServiceNoTime(t *testing.T) {
	const clients = "{count: 1, rate: 1/s, timeout: 100ms}"
	lab := playQueueing(t, clients, queueing{showsApplied: true})
	require.Equal(t, "progress", lab.Property, lab.Line())
	require.NotContains(t, lab.Exemptions, "backlog")

	hidden := playQueueing(t, clients, queueing{})
	require.Equal(t, "progress", hidden.Property, hidden.Line())
	require.Less(t, hidden.Fields.Bound, lab.Fields.Bound+time.Second, "a heartbeat for each earlier request")

	blocked := playQueueing(t, clients, queueing{pace: time.Hour, showsApplied: true})
	require.Equal(t, lab.ID, blocked.ID, blocked.Line())
	require.InDelta(t, lab.Fields.Bound, blocked.Fields.Bound, float64(time.Second), "a pause gets the whole bound")
}

// The clients leave a backlog. Slower and slower state machines pass, until one needs more than the bound for it.
func TestSlowStateMachineWorksOffItsBacklog(t *testing.T) {
	const waiting = "{count: 60, rate: 100/s, timeout: 100ms}"
	const writing = "{count: 6, rate: 100/s, timeout: 100ms, mix: {put: 100%}}"
	for name, c := range map[string]struct {
		clients string
		model   queueing
	}{
		"visible":             {waiting, queueing{showsApplied: true}},
		"hidden":              {waiting, queueing{}},
		"acknowledged writes": {writing, queueing{answersEarly: true}},
	} {
		t.Run(name, func(t *testing.T) {
			var r scenarios.Result
			c.model.pace = 40 * time.Millisecond
			for !slices.Contains(r.Exemptions, "backlog") {
				r = playQueueing(t, c.clients, c.model)
				require.Equal(t, scenarios.Pass, r.Verdict, "%v: %s", c.model.pace, r.Line())
				c.model.pace += 2 * time.Millisecond
			}
		})
	}
}

// About 80 entries take two seconds each, which is far more than the settings account for.
func TestVisibleStateMachineSetsItsOwnPace(t *testing.T) {
	model := queueing{pace: 2 * time.Second, slowUntil: 3 * time.Second, showsApplied: true}
	r := playQueueing(t, "{count: 4, rate: 100/s, timeout: 100ms}", model)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "backlog")
}
