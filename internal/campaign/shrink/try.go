package shrink

import (
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/internal/model/signature"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// shrunkPath is what the scenario is called while it is shrunk.
const shrunkPath = "shrunk.yaml"

// electionTimer is the timer that makes a candidate.
const electionTimer = nodeenv.TimerElection

// sign is what identifies a failure while it is shrunk.
type sign struct {
	property, code string
	// roles are those of the nodes involved, sorted.
	roles string
	// reason and site tell apart failures with one code, such as two panics or the counts of two metrics, as a
	// campaign's groups do.
	reason, site string
	// inFinalReads keeps a failure from moving beyond the scenario's end, where the file would not show its cause.
	inFinalReads bool
}

func signOf(r *scenarios.Result) sign {
	roles := make([]string, len(r.Roles))
	for i, role := range r.Roles {
		roles[i] = role.String()
	}
	slices.Sort(roles)
	if r.Fields.Steps != "" { // the state machine fails on any node, or on none
		roles = nil
	}
	return sign{
		property: r.Property, code: r.Code, roles: strings.Join(roles, " "),
		reason: signature.Reason(r.Property, r.Fields.Reason), site: signature.Site(r.Stack, r.Fatal),
		inFinalReads: r.Property != script.Linearizability && r.Event != 0 && r.Event == r.Events &&
			verdict.BeganFinalReads(r),
	}
}

// shrinker is a failure on its way to its minimum.
type shrinker struct {
	o    Options
	want sign
	// origin holds only the fields that name the original run.
	origin Minimum
	// violates is the expectation that every candidate has.
	violates script.Violates
	// atEnd says that the violation shows only once the run has ended and settled.
	atEnd bool
	// immediate reports whether the violated property is checked after every event.
	immediate bool

	// now is the smallest scenario so far that fails, seed one that it fails with, and result how.
	now    scenarios.File
	seed   uint64
	result scenarios.Result
	// spare is how many more seeds a change may be tried with, where the failure does not depend on its draws alone, others how many
	// that is when an entry goes.
	spare, others int
	// every are the seeds with which a change has to fail, once there is more than one.
	every []uint64

	// guard preserves the circumstances of a missed expectation, and is nil for a safety violation.
	guard *guard
	// causes are the kinds of fault that every candidate must need.
	causes []string

	// memo is nil unless runs are costly. asked then holds the questions that have been counted, and scouting is set in
	// a search that only looks ahead.
	memo     *memo
	asked    map[question]bool
	scouting *scouting
	// brief selects [shrinker.reduceBriefly].
	brief bool

	runs, events uint64
	tried        map[string]bool
	// broken says why the sound core could not be asked.
	broken error
	// better counts the changes that were kept.
	better uint64
}

// spent says that the budget is used up.
func (s *shrinker) spent() bool { return s.runs >= s.o.Runs || s.events >= s.o.Events || s.expired() }

// expired reports whether the caller wants the result now.
func (s *shrinker) expired() bool { return s.better > 0 && s.o.Stop != nil && s.o.Stop() }

// late reports whether the failure appears only after the scenario's duration, while the cluster settles.
func (s *shrinker) late() bool {
	return s.atEnd || inFile(&s.result, s.result.At) > s.now.Scenario.Duration
}

// inFile converts a time of a run to one of its scenario, which may count from `start: ready`. Earlier times become 0.
func inFile(r *scenarios.Result, t time.Duration) time.Duration {
	return max(t-r.Measurements.ReadyAt, 0)
}

// run executes a scenario, or finds its result in the memo.
func (s *shrinker) run(f scenarios.File, seed uint64) (res scenarios.Result) {
	if s.memo == nil {
		res = f.Run(seed, s.o.Run)
		s.count(question{}, res.Events)
		return res
	}
	j := job{about(askRun, f, seed), f, s.o.Run}
	if _, known := s.memo.answers[j.question]; !known && s.scouting != nil {
		res = s.scouting.guess(j)
	} else {
		res = s.memo.await(j)
	}
	s.count(j.question, res.Events)
	return res
}

// parse reads the text of a candidate.
func (s *shrinker) parse(text []byte) (scenarios.File, error) {
	type parsed struct {
		file scenarios.File
		err  error
	}
	p := remembered(s, question{kind: askParse, text: string(text)}, func() (p parsed) {
		p.file, p.err = scenarios.Parse(shrunkPath, text)
		return p
	})
	return p.file, p.err
}

// fails says whether a run fails like the original.
func (s *shrinker) fails(f scenarios.File, seed uint64) (scenarios.Result, bool) {
	res := s.run(f, seed)
	return res, s.same(&res) && s.keepsCause(f, &res) && (s.brief || s.needsCauses(f, seed))
}

// same says whether a run of a file that expects the violation failed like the original.
func (s *shrinker) same(res *scenarios.Result) bool {
	return res.Verdict == scenarios.Pass && signOf(res) == s.want
}

// try keeps a changed scenario if it can be written, read again, and fails like the original.
func (s *shrinker) try(sc *script.Scenario) bool {
	if s.spent() || !s.guard.allows(sc) || !s.hasCauses(sc) {
		return false
	}
	sc.Cluster.Names = 0 // it is found by reading
	text := script.Format(sc)
	if s.tried[string(text)] {
		return false
	}
	s.tried[string(text)] = true
	f, err := s.parseCandidate(sc, text)
	if err != nil || (f.Scenario.ClientRegions() != nil && s.losesDistance(f.Scenario)) {
		return false
	}
	seed, res, ok := s.failing(f)
	if !ok || !s.sound(f, seed) {
		return false
	}
	s.now, s.seed, s.result = f, seed, res
	s.better++
	if s.o.Improved != nil {
		m := s.origin
		m.Seeds, m.Result, m.Runs = oneSeed(seed), res, s.runs
		if err := m.write(f); err == nil { // the final result reports such an error
			s.o.Improved(&m)
		}
	}
	if s.o.Each != nil {
		s.o.Each(s.runs, len(f.Scenario.Timeline))
	}
	return true
}

// losesDistance reports whether a change would make the file unfit to be kept as a test.
func (s *shrinker) losesDistance(sc *script.Scenario) bool {
	return sc.CheckDistances() != nil && s.now.Scenario.CheckDistances() == nil
}

// failing looks for a seed with which a scenario fails, or sees that it fails with every one that it has to fail with.
func (s *shrinker) failing(f scenarios.File) (uint64, scenarios.Result, bool) {
	if len(s.every) > 0 {
		var first scenarios.Result
		for k, seed := range s.every {
			res, ok := s.fails(f, seed)
			if !ok {
				return 0, res, false
			}
			if k == 0 {
				first = res
			}
		}
		return s.every[0], first, true
	}
	res, ok := s.fails(f, s.seed)
	if ok || s.brief {
		return s.seed, res, ok
	}
	for seed := uint64(1); seed <= uint64(s.spare) && !s.spent(); seed++ {
		if seed == s.seed {
			continue
		}
		if res, ok := s.fails(f, seed); ok {
			return seed, res, true
		}
	}
	return 0, res, false
}

// sound says whether a core without the fault, if there is one to be asked, shows nothing wrong.
func (s *shrinker) sound(f scenarios.File, seed uint64) bool {
	if s.o.Sound == nil {
		return true
	}
	sc := clone(f.Scenario)
	sc.Mutant, sc.Subject = "", ""
	type verdict struct {
		ok  bool
		err error
	}
	v := remembered(s, about(askSound, f, seed), func() (v verdict) {
		v.ok, v.err = s.o.Sound(script.Format(sc), seed)
		return v
	})
	if v.err != nil {
		s.o.Sound, s.broken = nil, v.err
	}
	return v.ok && v.err == nil
}

// Sound runs a scenario from its text and reports whether every property holds, including one that the file expects to
// be violated. It returns an error if the text is invalid.
func Sound(text []byte, seed uint64) (bool, error) {
	f, err := scenarios.Parse(shrunkPath, text)
	if err != nil {
		return false, err
	}
	res := f.Run(seed, scenarios.Options{})
	return res.Verdict == scenarios.Pass && res.Property == "" || res.NotReproduced(), nil
}

// whileBetter does the passes again and again, until none of them changes anything.
func (s *shrinker) whileBetter(passes ...func()) {
	const most = 6
	for range most {
		before := s.better
		for _, pass := range passes {
			pass()
		}
		if s.better == before {
			return
		}
	}
}

// changed is the scenario so far, to be changed and tried. Its slices are its own, but not what their elements point at.
func (s *shrinker) changed() *script.Scenario { return clone(s.now.Scenario) }

func clone(sc *script.Scenario) *script.Scenario {
	c := *sc
	c.Timeline, c.Expect, c.Seeds = slices.Clone(sc.Timeline), slices.Clone(sc.Expect), slices.Clone(sc.Seeds)
	return &c
}

func oneSeed(seed uint64) script.Seeds { return script.Seeds{{First: seed, Last: seed}} }

func clip[T any](s []T) []T { return slices.Clip(s) }

// watched is what a run did that explicit events can stand for.
type watched struct {
	started     []scenarios.Started
	completions []timeline.Completion
	timers      []firing
	lost        []loss
	// firstLeader is the time of the first election, or never.
	firstLeader time.Duration
	result      scenarios.Result
}

// firing is an election timer that fired by itself.
type firing struct {
	at   time.Duration
	node raftdef.NodeID
}

// loss is a message between nodes that the network lost.
type loss struct {
	at       time.Duration
	from, to raftdef.NodeID
}

// watch repeats the run of the current scenario, and records what it did.
func (s *shrinker) watch() watched { return s.watchRun(s.now, s.seed) }

func (s *shrinker) watchRun(f scenarios.File, seed uint64) watched {
	q := about(askWatch, f, seed)
	w := remembered(s, q, func() (w watched) {
		o := s.o.Run
		o.Trace = func(e *sim.Event) {
			switch {
			case e.Kind == sim.EventTimer && e.Timer == electionTimer && !e.Forced:
				w.timers = append(w.timers, firing{e.At, e.Node})
			case e.Kind == sim.EventDrop && e.Drop == sim.DropLost && e.Message != nil:
				w.lost = append(w.lost, loss{e.At, e.From, e.Node})
			}
		}
		w.firstLeader = never
		var last time.Duration
		o.Each = func(r *scenarios.Run, e *sim.Event) { // it sees the state that has held since the previous event
			if r.Watch().Elections > 0 {
				w.firstLeader = min(w.firstLeader, last)
			}
			last = e.At
		}
		o.AtEnd = func(r *scenarios.Run) {
			w.started = r.Started()
			w.completions = verdict.Completions(r)
		}
		w.result = f.Run(seed, o)
		w.useTimesOfFile()
		return w
	})
	s.count(q, w.result.Events)
	return w
}

// useTimesOfFile applies [inFile] to the events, and drops the timers and losses that no entry could precede.
func (w *watched) useTimesOfFile() {
	convert := func(t *time.Duration) { *t = inFile(&w.result, *t) }
	w.timers = slices.DeleteFunc(w.timers, func(f firing) bool { return f.at < w.result.Measurements.ReadyAt })
	w.lost = slices.DeleteFunc(w.lost, func(l loss) bool { return l.at < w.result.Measurements.ReadyAt })
	for i := range w.timers {
		convert(&w.timers[i].at)
	}
	for i := range w.lost {
		convert(&w.lost[i].at)
	}
	for i := range w.started {
		convert(&w.started[i].At)
	}
	for i := range w.completions {
		convert(&w.completions[i].At)
	}
	if w.firstLeader != never {
		convert(&w.firstLeader)
	}
}
