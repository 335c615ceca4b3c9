package application_test

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/child"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// request opens or closes a session, or counts the open ones.
type request struct {
	Op string
	ID int `json:",omitempty"`
}

type sessionState struct {
	Last int
	Open map[int]int64
}

// sessions is a machine whose traits switch on bugs and correct habits.
type sessions struct {
	sessionState
	traits []string
	mu     sync.Mutex
	count  *int
	used   time.Time
	salt   int
	buffer []byte
}

func (s *sessions) has(trait string) bool { return slices.Contains(s.traits, trait) }

func newSessions(traits string) *sessions {
	s := &sessions{traits: strings.Fields(traits), used: time.Now(), salt: rand.Int()}
	s.Open = map[int]int64{}
	if s.has("time-seeded") {
		s.Last = int(time.Now().Unix() / 3600)
	}
	return s
}

func (s *sessions) Apply(q request) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.has("expires") && time.Since(s.used) > 24*time.Hour {
		clear(s.Open)
	}
	s.used = time.Now()
	switch q.Op {
	case "open":
		s.Last++
		s.Open[s.Last], s.count = 1, nil
		if s.has("stamps") {
			s.Open[s.Last] = time.Now().Unix()
		}
		return s.Last
	case "close":
		delete(s.Open, q.ID)
		s.count = nil
		return 0
	}
	if s.has("query-writes") {
		s.Last++
	}
	if s.count == nil {
		s.count = new(len(s.Open))
	}
	return *s.count
}

// header returns a first line of the snapshot, which Restore ignores.
func (s *sessions) header() string {
	switch {
	case s.has("dated"):
		return fmt.Sprint(time.Now().UnixMilli())
	case s.has("nanos"):
		return fmt.Sprint(time.Now().UnixNano())
	case s.has("nonce"):
		return fmt.Sprint(rand.Int())
	case s.has("large"):
		return strings.Repeat(" ", 16<<20)
	case s.has("own-order"):
		return fmt.Sprint(slices.SortedFunc(maps.Keys(s.Open), func(a, b int) int { return (a ^ s.salt) - (b ^ s.salt) }))
	}
	return ""
}

func (s *sessions) Snapshot() ([]byte, error) {
	var b bytes.Buffer
	if s.has("gzip") {
		w := gzip.NewWriter(&b)
		err := errors.Join(gob.NewEncoder(w).Encode(s.sessionState), w.Close())
		return b.Bytes(), err
	}
	b.WriteString(s.header() + "\n")
	encode := json.NewEncoder(&b).Encode
	if s.has("gob") {
		encode = gob.NewEncoder(&b).Encode
	}
	err := encode(s.sessionState)
	if s.has("reuses") {
		s.buffer = append(s.buffer[:0], b.Bytes()...)
		return s.buffer, err
	}
	return b.Bytes(), err
}

func (s *sessions) Restore(data []byte) error {
	if !s.has("merges") {
		s.sessionState = sessionState{Open: map[int]int64{}}
	}
	if !s.has("keeps-cache") {
		s.count = nil
	}
	err := s.decode(data)
	if s.has("derives-last") {
		s.Last = slices.Max(slices.AppendSeq([]int{0}, maps.Keys(s.Open)))
	}
	if s.has("nil-map") && len(s.Open) == 0 {
		s.Open = nil
	}
	return err
}

func (s *sessions) decode(data []byte) error {
	if s.has("gzip") {
		r, err := gzip.NewReader(bytes.NewReader(data))
		if err != nil {
			return err
		}
		return gob.NewDecoder(r).Decode(&s.sessionState)
	}
	_, data, _ = bytes.Cut(data, []byte("\n"))
	if s.has("gob") {
		return gob.NewDecoder(bytes.NewReader(data)).Decode(&s.sessionState)
	}
	return json.Unmarshal(data, &s.sessionState)
}

// newSessionClient closes the sessions that it has opened.
func newSessionClient() func(subject.Turn[int]) request {
	var open []int
	var previous request
	return func(t subject.Turn[int]) request {
		if previous.Op == "open" && t.Last != nil {
			open = append(open, *t.Last)
		}
		previous = request{Op: []string{"open", "count"}[t.Draw(2)]}
		if n := len(open); n > 0 && t.Draw(3) > 0 {
			previous, open = request{Op: "close", ID: open[n-1]}, open[:n-1]
		}
		return previous
	}
}

func sessionApp(traits string) subject.Application[request, int] {
	return subject.Application[request, int]{
		Name: "sessions", New: func() subject.StateMachine[request, int] { return newSessions(traits) },
		NewClient: newSessionClient, ReadOnly: func(q request) bool { return q.Op == "count" },
	}
}

// faultFree has no snapshot and no restart.
const faultFree = "duration: 2s\ncluster: {nodes: 3, check_quorum: true, reads: lease}\n" +
	"clients: {count: 3, rate: 60/s}\n"

func run(t *testing.T, text string, under *subject.Subject, seed uint64) scenarios.Result {
	return scenariotest.Parse(t, text).Run(seed, scenarios.Options{Subject: under})
}

// withChildren lets a subject start child processes, as package suite does. A test can do so for only one subject.
func withChildren(t *testing.T, under *subject.Subject) *subject.Subject {
	child.AttachToTest(t, under)
	if child.Active() {
		t.SkipNow()
	}
	return under
}

// inSubtest checks a fault-free run that has had all its start-up trials.
func inSubtest(t *testing.T, name string, under *subject.Subject, check func(*testing.T, scenarios.Result)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel() // a child that stalls only waits
		check(t, run(t, faultFree, withChildren(t, under), 1))
	})
}

// hasCode returns a check for a failure's code, or for a pass if that is "".
func hasCode(want string) func(*testing.T, scenarios.Result) {
	return func(t *testing.T, r scenarios.Result) {
		require.Equal(t, want, r.Code, "%s\n%v", r.Line(), r.NotExercised)
		require.Equal(t, want == "", r.Verdict == scenarios.Pass, r.Line())
	}
}

// hasGap returns a check for a pass with a gap that matches a pattern.
func hasGap(pattern string) func(*testing.T, scenarios.Result) {
	return func(t *testing.T, r scenarios.Result) {
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Regexp(t, pattern, fmt.Sprint(r.NotExercised))
	}
}

func TestBugsShrinkWithoutFaultsOrModel(t *testing.T) {
	tier.Require(t, tier.CI)
	const restore, apply = "different-after-restore", "nondeterministic-apply"
	for traits, want := range map[string]struct{ code, steps string }{
		"expires":            {apply, "apply wait apply"},
		"stamps":             {apply, "wait apply"},
		"time-seeded":        {apply, "wait"},
		"query-writes":       {"query-changes-state", "query"},
		"merges":             {restore, "apply miss install"},
		"merges gob":         {restore, "apply miss install"},
		"merges dated":       {restore, "apply miss install"},
		"merges nanos":       {restore, "apply miss install"},
		"stamps nanos":       {apply, "wait apply"},
		"derives-last":       {restore, "apply apply restart"},
		"derives-last nonce": {restore, "apply apply restart apply"},
		"keeps-cache":        {restore, "(apply )?apply miss install apply"},
		"nil-map":            {"panic", "restart apply"},
	} {
		t.Run(traits, func(t *testing.T) {
			under := withChildren(t, sessionApp(traits).Subject())
			for seed := uint64(1); seed <= 3; seed++ {
				r := run(t, faultFree, under, seed)
				require.Equal(t, want.code, r.Code, r.Line())
				var ops []string
				for line := range strings.Lines(r.Fields.Steps) {
					ops = append(ops, strings.Fields(line)[0])
				}
				require.Regexp(t, "^"+want.steps+"$", strings.Join(ops, " "), r.Fields.Steps)
				require.Equal(t, want.code == apply, strings.Contains(r.Detail, "reads the clock"), r.Detail)
			}
		})
	}
}

func TestCorrectHabitsPass(t *testing.T) {
	tier.Require(t, tier.CI)
	plain := run(t, stormy, sessionApp("").Subject(), 1)
	for _, traits := range []string{"", "gob", "gzip", "dated", "own-order", "large"} {
		r := run(t, stormy, sessionApp(traits).Subject(), 1)
		require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", traits, r.Line())
		require.Equal(t, plain.Fingerprint, r.Fingerprint, "a snapshot's encoding affects no event")
		require.NotContains(t, r.Exemptions, "unstable-snapshots", traits)
		require.Contains(t, r.Exemptions, "no-model")
		require.Greater(t, min(r.Machine.Commands, r.Machine.Queries, r.Machine.States, r.Machine.Restores), uint64(1))
	}
}

// tally keeps its state in the bytes from which it was restored, and returns a snapshot through a function.
type tally struct {
	state    []byte
	snapshot func([]byte) []byte
}

func (m *tally) Apply(int) int {
	m.state[0]++
	return int(m.state[0])
}

func (m *tally) Snapshot() ([]byte, error) { return m.snapshot(m.state), nil }

func (m *tally) Restore(data []byte) error {
	m.state = data
	return nil
}

func TestSnapshotMustNotChangeAfterwards(t *testing.T) {
	tallyWith := func(snapshot func([]byte) []byte) *subject.Subject {
		return subject.Application[int, int]{
			Name: "tally", New: func() subject.StateMachine[int, int] { return &tally{[]byte{0}, snapshot} },
			Generate: func(subject.Turn[int]) int { return 0 },
		}.Subject()
	}
	hasCode("")(t, run(t, faultFree, tallyWith(bytes.Clone), 1))
	for _, under := range []*subject.Subject{sessionApp("reuses").Subject(), tallyWith(slices.Clip)} {
		r := run(t, faultFree, under, 1)
		hasCode("snapshot-overwritten")(t, r)
		require.Contains(t, r.Fields.Steps, "apply")
	}
}

func TestIncomparableStatesAreAGap(t *testing.T) {
	under := sessionApp("nonce").Subject()
	r := run(t, faultFree, under, 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "unstable-snapshots")

	r = run(t, faultFree+"expect: [{replicas: identical}]", under, 1)
	require.Equal(t, scenarios.Inconclusive, r.Verdict)
	require.Contains(t, r.Detail, "Digest")
}

func TestTimestampsDoNotMakeARunInconclusive(t *testing.T) {
	r := run(t, faultFree+"expect: [{replicas: identical}]", withChildren(t, sessionApp("nanos").Subject()), 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Empty(t, r.NotExercised)
}

func TestRunTestsItsOwnLog(t *testing.T) {
	app := sessionApp("derives-last")
	app.NewClient = func() func(subject.Turn[int]) request {
		next := newSessionClient()
		return func(turn subject.Turn[int]) request {
			if turn.Client <= 5 { // the start-up trials have no other clients
				return request{Op: "count"}
			}
			return next(turn)
		}
	}
	r := run(t, strings.Replace(faultFree, "count: 3", "count: 9", 1), app.Subject(), 1)
	require.Equal(t, "different-after-restore", r.Code, r.Line())
	require.NotZero(t, r.Machine.Commands)
}

func TestUnchangedStateIsAGap(t *testing.T) {
	app := sessionApp("dated")
	require.NotContains(t, fmt.Sprint(run(t, faultFree, app.Subject(), 1).NotExercised), verdict.StateChanges)

	app.NewClient, app.Generate = nil, func(subject.Turn[int]) request { return request{Op: "close", ID: 1} }
	r := run(t, faultFree, app.Subject(), 1)
	require.EqualValues(t, 1, r.Machine.States)
	require.Contains(t, fmt.Sprint(r.NotExercised), verdict.StateChanges)
	require.Contains(t, r.Exemptions, "no-queries")
}

func TestClockCanBeWaived(t *testing.T) {
	under := sessionApp("expires").Subject()
	under.Unjudged = []string{"replicas-identical/clock"}
	r := run(t, faultFree, withChildren(t, under), 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "clock-limited")
}

// ticking has a goroutine with a ticker until it is closed.
type ticking struct {
	*sessions
	stop chan struct{}
	open *atomic.Int64
}

func (m ticking) tick() {
	for ticks := time.Tick(time.Second); ; {
		select {
		case <-ticks:
		case <-m.stop:
			return
		}
	}
}

func (m ticking) Close() error {
	close(m.stop)
	m.open.Add(-1)
	return nil
}

func TestMachinesWithGoroutinesAreClosed(t *testing.T) {
	var open atomic.Int64
	app := sessionApp("")
	app.New = func() subject.StateMachine[request, int] {
		m := ticking{newSessions(""), make(chan struct{}), &open}
		open.Add(1)
		go m.tick()
		return m
	}
	app.Close = func(m subject.StateMachine[request, int]) { require.NoError(t, m.(ticking).Close()) }
	r := run(t, stormy, app.Subject(), 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Zero(t, open.Load())
}

// localReader answers reads from its own state, without asking Raft.
type localReader struct {
	*replica.Replica
	env nodeenv.Env
}

func (l localReader) Request(client nodeenv.ClientID, q *kv.Request) {
	if q.Op != kv.Get || !strings.HasPrefix(q.Key, "query") {
		l.Replica.Request(client, q)
		return
	}
	result := kv.Result{Value: l.Store().Get(q.Key)}
	l.env.Answer(client, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK, Result: result})
}

func TestQueriesUseTheReadPaths(t *testing.T) {
	o := scenarios.Options{Subject: sessionApp("").Subject()}
	for _, mode := range []string{"log", "index", "lease"} {
		r := run(t, strings.Replace(faultFree, "lease", mode, 1), o.Subject, 1)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, mode == "log", r.Commits > r.Machine.Commands+r.Machine.Queries/2, mode)
		require.NotContains(t, r.Exemptions, "no-queries")
	}
	o.Unwatched = []string{"refinement"}
	o.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		if err != nil {
			return nil, err
		}
		return localReader{p.(*replica.Replica), env}, nil
	}
	r := scenariotest.Parse(t, stormy).Run(1, o)
	require.Equal(t, "linearizability/no-valid-order", r.ID, r.Line())
	require.Contains(t, r.Detail, `{"Op":"count"}`)
}

func TestHistoryHasTheCommands(t *testing.T) {
	r := run(t, faultFree, sessionApp("").Subject(), 1)
	paths, err := r.WriteHistory(t.TempDir())
	require.NoError(t, err)
	text, err := os.ReadFile(paths[0])
	require.NoError(t, err)
	require.Regexp(t, `{"client":\d,"command":{"Op":"open"},"result":1,"index":\d+,"call":\d+,"return":\d+}`, string(text))
	require.Contains(t, string(text), `"command":{"Op":"count"},"query":true`)
}

// stopwatch returns its age, or with perCall the duration of the call.
type stopwatch struct {
	*sessions
	perCall bool
}

func (s stopwatch) Apply(request) int {
	start := s.used
	if s.perCall {
		start = time.Now()
		newSessions(strings.Repeat("work ", 500))
	}
	return int(time.Since(start))
}

func TestElapsedTimeIsBlamedOnTheClock(t *testing.T) {
	for perCall, want := range map[bool]string{false: "reads the clock", true: "and the clock"} {
		app := sessionApp("")
		app.New = func() subject.StateMachine[request, int] { return stopwatch{newSessions(""), perCall} }
		inSubtest(t, want, app.Subject(), func(t *testing.T, r scenarios.Result) {
			require.Equal(t, "nondeterministic-apply", r.Code, r.Line())
			require.Contains(t, r.Detail, want)
			require.NotEmpty(t, r.Fields.Steps)
		})
	}
}

type twoPhase struct{ *sessions }

func (s twoPhase) PrepareSnapshot() (func() ([]byte, error), error) {
	captured := &sessions{sessionState: s.sessionState, traits: s.traits}
	if !s.has("shallow") {
		captured.Open = maps.Clone(s.Open)
	}
	return captured.Snapshot, nil
}

func TestPreparedSnapshotMustNotChange(t *testing.T) {
	for traits, want := range map[string]string{"": "", "gob": "", "shallow": "prepare\napply {\"Op\":\"open\"}  # 1"} {
		app := sessionApp("")
		app.New = func() subject.StateMachine[request, int] { return twoPhase{newSessions(traits)} }
		r := run(t, faultFree, app.Subject(), 1)
		require.Equal(t, want == "", r.Verdict == scenarios.Pass, r.Line())
		require.Equal(t, want, r.Fields.Steps)
	}
}

func TestPanicInCloseIsTheMachines(t *testing.T) {
	app := sessionApp("")
	app.Close = func(subject.StateMachine[request, int]) { panic("closed twice") }
	r := run(t, faultFree, app.Subject(), 1)
	require.Equal(t, "no-panic/panic", r.ID, r.Line())
}

// auditLog has no result that shows the order of its items, which Restore reverses.
type auditLog []int

func (l *auditLog) Apply(item int) int {
	*l = append(*l, item)
	return len(*l)
}

func (l *auditLog) Snapshot() ([]byte, error) { return json.Marshal(l) }

func (l *auditLog) Restore(data []byte) error {
	err := json.Unmarshal(data, l)
	slices.Reverse(*l)
	return err
}

func TestRestoreMustKeepAStableOrder(t *testing.T) {
	app := subject.Application[int, int]{
		Name: "audit", New: func() subject.StateMachine[int, int] { return new(auditLog) },
		Generate: func(t subject.Turn[int]) int { return t.Serial },
	}
	r := run(t, faultFree, app.Subject(), 1)
	require.Equal(t, "different-after-restore", r.Code, r.Line())
}

type unstableDigest struct {
	*sessions
	calls *atomic.Uint64
}

func (m unstableDigest) Digest() uint64 { return m.calls.Add(1) }

func TestUnstableDigestIsNotBlamedOnApply(t *testing.T) {
	app, calls := sessionApp(""), new(atomic.Uint64)
	app.New = func() subject.StateMachine[request, int] { return unstableDigest{newSessions(""), calls} }
	r := run(t, faultFree, app.Subject(), 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "unstable-snapshots")
}
