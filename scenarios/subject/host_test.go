package subject_test

import (
	"errors"
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

type (
	smallCore    = subject.Core[*small.Message]
	smallReady   = subject.Ready[*small.Message]
	smallStepped = subject.Stepped[*small.Message]
)

// wrapped returns options that run the small Raft inside a wrapper.
func wrapped(s smallStepped, wrap func(*small.Raft, *subject.Host) smallCore) scenarios.Options {
	s.Name = "wrapped"
	s.New = func(h *subject.Host) (smallCore, error) {
		core, err := small.New(h)
		if r, ok := core.(*small.Raft); ok {
			return wrap(r, h), err
		}
		return nil, err
	}
	return scenarios.Options{Subject: s.Subject()}
}

// scribbler overwrites every message after handling it. It has no Clone method.
type scribbler struct{ silent }

func (s scribbler) Step(m *small.Message) error {
	err := s.silent.Step(m)
	clear(m.Entries)
	*m = small.Message{}
	return err
}

func TestMessagesShareNoMemory(t *testing.T) {
	o := wrapped(smallStepped{}, func(r *small.Raft, _ *subject.Host) smallCore { return scribbler{silent{r, r}} })
	r := scenariotest.Play(t, "duration: 2s\nnetwork: {duplicate: 30%}\nexpect: {commits: '>= 50'}"+scenariotest.Writers, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

type explainedScribbler struct{ scribbler }

func (explainedScribbler) Explain(m *small.Message, rpc *subject.RPC) { *rpc = m.RPC }

func TestReceiverCannotAlterTheCheckersEntries(t *testing.T) {
	o := wrapped(smallStepped{}, func(r *small.Raft, _ *subject.Host) smallCore {
		return explainedScribbler{scribbler{silent{r, r}}}
	})
	r := scenariotest.Play(t, "duration: 1s"+scenariotest.Writers, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

// exclusive fails if it is called between Ready and Persisted.
type exclusive struct {
	*small.Raft
	host    *subject.Host
	writing bool
}

func (e *exclusive) enter() {
	if e.writing {
		e.host.Fail(errors.New("called during a write"))
	}
}

func (e *exclusive) Tick() {
	e.enter()
	e.Raft.Tick()
}

func (e *exclusive) Step(m *small.Message) error {
	if m.From != m.To {
		e.enter()
	}
	return e.Raft.Step(m)
}

func (e *exclusive) Propose(command []byte) error {
	e.enter()
	return e.Raft.Propose(command)
}

func (e *exclusive) Ready(r *smallReady) bool {
	e.enter()
	e.writing = e.Raft.Ready(r)
	return e.writing
}

func (e *exclusive) Persisted(durable raftdef.Index) {
	e.writing = false
	e.Raft.Persisted(durable)
}

func TestBlockingHost(t *testing.T) {
	wrap := func(r *small.Raft, h *subject.Host) smallCore { return &exclusive{Raft: r, host: h} }
	f := load(t, scenarios.Fuzz)
	lacks := []string{subject.PreVote, subject.CheckQuorum}
	for seed := range uint64(30) {
		r := f.Run(seed, wrapped(smallStepped{Blocking: true, Lacks: lacks}, wrap))
		require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", seed, r.Line())
	}
	scenariotest.RequireViolation(t, f.Run(1, wrapped(smallStepped{}, wrap)), "no-panic", "called during a write")
}

// readCounter counts the ReadIndex calls for each context, and answers none.
type readCounter struct {
	*small.Raft
	calls map[string]int
}

func (r readCounter) ReadIndex(context []byte) { r.calls[string(context)]++ }

func TestRetryReads(t *testing.T) {
	for _, retry := range []bool{false, true} {
		calls := map[string]int{}
		wrap := func(r *small.Raft, _ *subject.Host) smallCore { return readCounter{r, calls} }
		scenariotest.Play(t, "duration: 2s\ncluster: {reads: index}"+scenariotest.Clients, wrapped(smallStepped{RetryReads: retry}, wrap))
		most := 0
		for _, n := range calls {
			most = max(most, n)
		}
		require.Positive(t, most)
		require.Equal(t, retry, most > 1)
	}
}

// campaignLog records the nodes on which Campaign is called.
type campaignLog struct {
	*small.Raft
	fixed
	id     uint64
	called *[]uint64
}

func (c campaignLog) Campaign() error {
	*c.called = append(*c.called, c.id)
	return c.Raft.Campaign()
}

func TestCampaignSkipsLeadersAndNonMembers(t *testing.T) {
	var called []uint64
	wrap := func(r *small.Raft, h *subject.Host) smallCore { return campaignLog{Raft: r, id: h.ID, called: &called} }
	scenariotest.Play(t, "duration: 1s\ntimeline: [{at: 0s, timeout: n1}, {at: 0s, join: n4}, {at: 500ms, timeout: [n1, n2, n4]}]",
		wrapped(smallStepped{}, wrap))
	require.Equal(t, []uint64{1, 2}, called)
}

// secretive does not explain its vote requests.
type secretive struct{ *small.Raft }

func (s secretive) Explain(m *small.Message, rpc *subject.RPC) {
	if m.Kind != raftdef.MsgRequestVote {
		s.Raft.Explain(m, rpc)
	}
}

func TestUnexplainedMessagesAreNoViolation(t *testing.T) {
	o := wrapped(smallStepped{}, func(r *small.Raft, _ *subject.Host) smallCore { return secretive{r} })
	r := scenariotest.Play(t, "duration: 2s\ntimeline: [{at: 1s, crash: leader}]", o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.NotJudged, "refinement: in part, because some messages do not identify their RPC")
}

// retaining applies committed entries by taking its leader's snapshot whenever it has further entries to keep.
type retaining struct {
	silent
	host *subject.Host
	// snapshots holds the leader's snapshots by index.
	snapshots map[raftdef.Index]*subject.Snapshot
	taken     *int
}

func (c retaining) Ready(r *smallReady) bool {
	more := c.silent.Ready(r)
	if r.Role == raftdef.Leader {
		s := c.host.Snapshot()
		c.snapshots[s.Index] = s
		return more
	}
	suffix := c.host.Entries(r.Commit+1, math.MaxInt32)
	if s := c.snapshots[r.Commit]; s != nil && len(r.Committed) > 0 && len(suffix) > 0 {
		r.Snapshot = s
		r.Entries = append(suffix, r.Entries...)
		r.Committed = nil
		*c.taken++
	}
	return more
}

func TestRetainedEntriesSurviveCrashes(t *testing.T) {
	snapshots := map[raftdef.Index]*subject.Snapshot{}
	taken := 0
	o := wrapped(smallStepped{}, func(r *small.Raft, h *subject.Host) smallCore {
		assert.Nil(t, h.Found.Snapshot, "the log on disk must not be replaced")
		return retaining{silent{r, r}, h, snapshots, &taken}
	})
	r := scenariotest.Play(t, "duration: 3s\ntimeline: [{during: 1s..2s, crash: follower}]"+scenariotest.Writers, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Positive(t, taken)
}

// advancing, like etcd's RawNode, only counts entries as applied once their Ready is complete.
type advancing struct {
	*small.Raft
	pending     []raftdef.Index
	applied     raftdef.Index
	compactions *int
}

func (a *advancing) Ready(r *smallReady) bool {
	more := a.Raft.Ready(r)
	if more {
		a.pending = append(a.pending, r.Commit)
	}
	return more
}

func (a *advancing) Persisted(durable raftdef.Index) {
	a.applied = a.pending[0]
	a.pending = a.pending[1:]
	a.Raft.Persisted(durable)
}

func (a *advancing) Compact(to raftdef.Index) error {
	*a.compactions++
	if to > a.applied {
		return errors.New("compacted entries that are still needed")
	}
	return nil
}

func TestCompactionWaitsForTheCore(t *testing.T) {
	compactions := 0
	wrap := func(r *small.Raft, _ *subject.Host) smallCore { return &advancing{Raft: r, compactions: &compactions} }
	r := scenariotest.Play(t, "duration: 10s\ncluster: {snapshot_every: 20}\n"+
		"timeline: [{during: 1s..9s, disk: {sync: 0s..60ms, order: any}}]"+scenariotest.Writers, wrapped(smallStepped{}, wrap))
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Positive(t, compactions)
}
