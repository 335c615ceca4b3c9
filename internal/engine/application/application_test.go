package application_test

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// pool hands out the lowest free ID for the command 0, and otherwise frees that ID and returns whether it was in use.
type pool struct {
	Free map[int]bool
	Next int
}

func newPool() *pool { return &pool{Free: map[int]bool{}} }

func (p *pool) Apply(id int) int {
	switch {
	case id > p.Next || p.Free[id]:
		return 0
	case id != 0:
		p.Free[id] = true
		return 1
	case len(p.Free) == 0:
		p.Next++
		return p.Next
	}
	id = slices.Min(slices.Collect(maps.Keys(p.Free)))
	delete(p.Free, id)
	return id
}

func (p *pool) Snapshot() ([]byte, error) { return json.Marshal(p) }

func (p *pool) Restore(data []byte) error {
	*p = *newPool()
	return json.Unmarshal(data, p)
}

// poolStep's state has a byte for each ID, which is 1 if it is in use. It allows any free ID, so it cannot
// see map order.
func poolStep(state, input, output any) (bool, any) {
	used, id, result := state.(string), input.(int), output.(int)
	inUse := func(id int) bool { return id < len(used) && used[id] == 1 }
	set := func(id int, bit byte) string {
		next := append([]byte(used), make([]byte, max(0, id+1-len(used)))...)
		next[id] = bit
		return string(next)
	}
	if id == 0 {
		return result > 0 && !inUse(result), set(result, 1)
	}
	return (result == 1) == inUse(id), set(id, 0)
}

type machine = subject.StateMachine[int, int]

func poolApp(wrap func(*pool) machine) subject.Application[int, int] {
	return subject.Application[int, int]{
		Name: "pool", New: func() machine { return wrap(newPool()) },
		Generate: func(t subject.Turn[int]) int { return min(t.Draw(3), 1) * (1 + t.Draw(12)) },
		Model:    porcupine.Model{Init: func() any { return "" }, Step: poolStep},
	}
}

func correct(p *pool) machine { return p }

// stormy has retries, abandoned commands, restarts from snapshots and snapshot transfers.
const stormy = `
duration: 4s
cluster: {nodes: 3, snapshot_every: 10}
network: {loss: 10%, duplicate: 5%}
clients: {count: 4, rate: 80/s, timeout: 30ms}
timeline:
  - {during: 1s..1600ms, partition: [[leader], rest]}
  - {during: 2s..2500ms, crash: follower}
  - {during: 3s..3200ms, crash: all}
`

func play(t *testing.T, app subject.Application[int, int], seed uint64) scenarios.Result {
	return scenariotest.Parse(t, stormy).Run(seed, scenarios.Options{Subject: app.Subject()})
}

func TestCorrectMachinePasses(t *testing.T) {
	app := poolApp(correct)
	for seed := uint64(1); seed <= 10; seed++ {
		r := play(t, app, seed)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Contains(t, r.Checked, "linearizability")
		require.NotZero(t, r.OpsUnknown)
		require.Greater(t, r.Ops, uint64(len(r.History.Operations())+30), "commands count as operations")
		require.Subset(t, r.States.Names(), []string{"snapshot-installed", "retry-deduplicated"})
		require.NotContains(t, r.Exemptions, "unstable-snapshots")
		require.Equal(t, r.Fingerprint, play(t, app, seed).Fingerprint)
	}
}

type (
	doubleFree    struct{ *pool }
	anyFreeID     struct{ *pool }
	forgetsFree   struct{ *pool }
	mergesOld     struct{ *pool }
	clearsOnSave  struct{ *pool }
	failsToSave   struct{ *pool }
	failsToLoad   struct{ *pool }
	panicsOnApply struct{ *pool }
)

func (p doubleFree) Apply(id int) int {
	if p.Free[id] {
		return 1
	}
	return p.pool.Apply(id)
}

func (p anyFreeID) Apply(id int) int {
	for free := range p.Free {
		if id == 0 {
			delete(p.Free, free)
			return free
		}
	}
	return p.pool.Apply(id)
}

func (p forgetsFree) Snapshot() ([]byte, error) { return json.Marshal(struct{ Next int }{p.Next}) }
func (p mergesOld) Restore(data []byte) error   { return json.Unmarshal(data, p.pool) }
func (failsToSave) Snapshot() ([]byte, error)   { return nil, errors.New("no encoder") }
func (failsToLoad) Restore([]byte) error        { return errors.New("no decoder") }
func (panicsOnApply) Apply(int) int             { panic("no pool") }

func (p clearsOnSave) Snapshot() ([]byte, error) {
	defer clear(p.Free)
	return p.pool.Snapshot()
}

func TestBugsAreCaught(t *testing.T) {
	const restore = "replicas-identical/different-after-restore"
	for name, c := range map[string]struct {
		wrap     func(*pool) machine
		id, text string
	}{
		"wrong apply": {func(p *pool) machine { return doubleFree{p} }, "linearizability/wrong-result", "-> 1 in state"},
		"map order": {func(p *pool) machine { return anyFreeID{p} }, "replicas-identical/nondeterministic-apply",
			"Apply is not deterministic"},
		"incomplete snapshot": {func(p *pool) machine { return forgetsFree{p} }, restore, "a replica applied"},
		"merging restore":     {func(p *pool) machine { return mergesOld{p} }, restore, "has the snapshot"},
		"mutating snapshot":   {func(p *pool) machine { return clearsOnSave{p} }, "different-machine", "of Snapshot"},
		"snapshot error":      {func(p *pool) machine { return failsToSave{p} }, "no-panic/halt", "no encoder"},
		"restore error":       {func(p *pool) machine { return failsToLoad{p} }, "no-panic/", "no decoder"},
		"panic":               {func(p *pool) machine { return panicsOnApply{p} }, "no-panic/panic", "no pool"},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := uint64(1); seed <= 2; seed++ {
				r := play(t, poolApp(c.wrap), seed)
				require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
				require.Contains(t, r.ID, c.id, r.Line())
				require.Contains(t, r.Detail, c.text)
				require.NotEmpty(t, r.Fields.Steps)
				require.Less(t, strings.Count(r.Fields.Steps, "\n"), 7, r.Fields.Steps)
			}
		})
	}
}

// gobPool is correct, but its snapshots follow map order.
type gobPool struct{ *pool }

func (p gobPool) Snapshot() ([]byte, error) {
	var b bytes.Buffer
	err := gob.NewEncoder(&b).Encode(p.pool)
	return b.Bytes(), err
}

func (p gobPool) Restore(data []byte) error {
	*p.pool = *newPool()
	return gob.NewDecoder(bytes.NewReader(data)).Decode(p.pool)
}

// digestedPool adds a digest to any other pool.
type digestedPool struct {
	machine
	state *pool
}

func (p digestedPool) Digest() (sum uint64) {
	for id := range p.state.Free {
		sum += 1 << id
	}
	return sum ^ uint64(p.state.Next)<<32
}

func TestDigestReplacesUnorderedSnapshots(t *testing.T) {
	r := play(t, poolApp(func(p *pool) machine { return gobPool{p} }), 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "unordered-snapshots")

	digested := play(t, poolApp(func(p *pool) machine { return digestedPool{gobPool{p}, p} }), 1)
	require.Equal(t, scenarios.Pass, digested.Verdict, digested.Line())
	require.NotContains(t, digested.Exemptions, "unordered-snapshots")
	require.Equal(t, r.Fingerprint, digested.Fingerprint, "the order within a snapshot does not affect the run")

	r = play(t, poolApp(func(p *pool) machine { return digestedPool{forgetsFree{p}, p} }), 1)
	require.Contains(t, r.Line(), "has the digest")
}

// lyingEnv changes the results on their way to the clients.
type lyingEnv struct {
	nodeenv.Env
	result string
}

func (e lyingEnv) Answer(client nodeenv.ClientID, r *nodeenv.Response) {
	if r.Status == kv.OK && r.Result.Value == "1" {
		r.Result.Value = e.result
	}
	e.Env.Answer(client, r)
}

func TestResultsThatClientsReceiveAreChecked(t *testing.T) {
	o := scenarios.Options{Subject: poolApp(correct).Subject()}
	o.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		return replica.New(o)(id, lyingEnv{env, "0"})
	}
	f := scenariotest.Parse(t, "duration: 1s\nclients: {count: 8, rate: 2000/s}")
	require.Equal(t, "linearizability/no-valid-order", f.Run(1, o).ID)

	modelless := poolApp(correct)
	modelless.Model = porcupine.Model{}
	o.Subject = modelless.Subject()
	require.Equal(t, "linearizability/no-valid-order", f.Run(1, o).ID)

	o.HistoryBudget = 1
	o.Subject = func() *subject.Subject { // a model that rejects only the lies late in the run forces a long search
		app := poolApp(correct)
		app.Model.Init = func() any { return 0 }
		app.Model.Step = func(n, input, output any) (bool, any) {
			return n.(int) < 50 || input != 0 || output != 0, n.(int) + 1
		}
		app.Generate = func(t subject.Turn[int]) int { return t.Draw(2) }
		return app.Subject()
	}()
	r := f.Run(1, o)
	require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
	require.Equal(t, "linearizability/budget-exhausted", r.ID)
}

func TestGeneratorSeesTheClientsLastResult(t *testing.T) {
	app, serials, frees := poolApp(correct), 0, 0
	app.Generate = func(turn subject.Turn[int]) int {
		if turn.Serial == 1 { // the samples of the start-up trials come before the run
			serials, frees = 0, 0
		}
		serials++
		require.Equal(t, serials, turn.Serial)
		if turn.Last == nil || *turn.Last <= 1 {
			return 0
		}
		frees++
		return *turn.Last
	}
	step := app.Model.Step
	app.Model.Step = func(state, input, output any) (bool, any) {
		ok, next := step(state, input, output)
		return ok && output != 0, next // a client frees only its own ID, once
	}
	r := play(t, app, 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.NotZero(t, frees)
}

func TestMistakesInTheDescriptionAreErrors(t *testing.T) {
	type app = subject.Application[int, int]
	for want, spoil := range map[string]func(*app){
		"has no New":               func(a *app) { a.New = nil },
		"has no Generate":          func(a *app) { a.Generate = nil },
		"needs both Init and Step": func(a *app) { a.Model.Init = nil },
		"both Generate and":        func(a *app) { a.NewClient = func() func(subject.Turn[int]) int { return nil } },
		"Generate panicked":        func(a *app) { a.Generate = func(t subject.Turn[int]) int { return *t.Last } },
		"the model panicked":       func(a *app) { a.Model.Init = func() any { return 0 } },
	} {
		a := poolApp(correct)
		spoil(&a)
		r := play(t, a, 1)
		require.Equal(t, scenarios.Error, r.Verdict, want)
		require.Contains(t, r.Detail, want)
	}
}

func TestRunWithoutCommandsSaysSo(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 1s\nclients: {count: 1, mix: {get: 100%}}")
	r := f.Run(1, scenarios.Options{Subject: poolApp(correct).Subject()})
	require.Equal(t, scenarios.Inconclusive, r.Verdict)
	require.NotContains(t, r.Checked, "linearizability")
	require.Contains(t, r.NotJudged, "linearizability: the state machine got no command")
}

func TestFailureIsExplainedAndShrunk(t *testing.T) {
	f := scenariotest.Parse(t, stormy)
	o := scenarios.Options{Subject: poolApp(func(p *pool) machine { return forgetsFree{p} }).Subject()}
	x := f.Explain(1, o)
	require.Contains(t, x.Text(), "has another state after Snapshot and Restore")
	require.Regexp(t, `without Raft.*\n  apply 0  # 1\n`, x.Text())

	m, err := shrink.Shrink(f, 1, shrink.Options{Run: o, Runs: 20, Sound: shrink.Sound})
	require.NoError(t, err)
	require.Equal(t, "different-after-restore", m.Result.Code)
	require.Contains(t, string(m.Format()), "#   restart\n")
	require.NotContains(t, string(m.Format()), "the failure needs")
	require.False(t, m.Sound, "the built-in store says nothing about the machine")
	require.Less(t, len(m.Scenario.Timeline), len(f.Scenario.Timeline))
}

func TestModelPanicHasStackAndCommand(t *testing.T) {
	app := poolApp(correct)
	app.Model.Step = func(state, input, output any) (bool, any) {
		if input == 3 {
			panic("no such ID")
		}
		return poolStep(state, input, output)
	}
	r := play(t, app, 1)
	require.Equal(t, scenarios.Error, r.Verdict)
	require.Equal(t, "the model panicked: no such ID, at 3 -> 0", r.Detail)
	require.Contains(t, r.Stack, t.Name())
}
