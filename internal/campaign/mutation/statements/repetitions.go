package statements

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/explain"
	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// VerifyRepetitions checks the sections of an explanation that report other runs: `needs:` and the experiments. The
// report's account has only those.
func VerifyRepetitions(f scenarios.File, seed uint64, o scenarios.Options) (r Report) {
	t, o := recordFailure(f, seed, o)
	if t.Result.Verdict != scenarios.Violation || t.Result.Fatal {
		return r
	}
	if needs := shrink.Needs(f, &t.Result, o); needs != "" {
		r.Account, r.Problems = "needs: "+needs+"\n", checkNeeds(needs, f, &t.Result, o)
	}
	x := recordExperiments(f, &t.Result, o)
	r.Account += strings.Join(x.lines, "\n")
	r.Problems = append(r.Problems, x.check(t)...)
	if err := logMet(t.met); err != nil {
		r.Problems = append(r.Problems, err.Error())
	}
	return r
}

// checkNeeds removes the entries that a clause names from the scenario, as its reader would, and runs it again.
func checkNeeds(text string, f scenarios.File, missed *scenarios.Result, o scenarios.Options) (problems []string) {
	for part := range strings.SplitSeq(text, ", and ") {
		names, differs := strings.CutSuffix(part, ", without which the run fails differently")
		removals := []string{names}
		if verb, _, _ := strings.Cut(names, " "); !differs { // "and" says that removing either is enough
			removals = strings.Split(strings.ReplaceAll(names, " and ", "\n"+verb+" "), "\n")
		}
		for _, removal := range removals {
			r := scenarios.File{Path: f.Path, Scenario: without(*f.For(o.Subject, missed.Seed), removal)}.Run(missed.Seed, o)
			fails := r.Verdict == scenarios.Violation
			misses := fails && r.Property == missed.Property && (r.Fields.Line == 0 || r.Fields.Line == missed.Fields.Line)
			holds := r.Verdict != scenarios.Error && misses == strings.HasPrefix(part, "no fault")
			if differs {
				holds = fails && (r.ID != missed.ID || r.Fields.Stall != missed.Fields.Stall ||
					r.Fields.OtherText != missed.Fields.OtherText)
			}
			if !holds {
				problems = append(problems, fmt.Sprintf("false: needs %s; without %s: %s", part, removal, r.Line()))
			}
		}
	}
	return problems
}

// without returns a scenario less the entries that a text names, or less all faults for "no fault".
func without(sc script.Scenario, text string) *script.Scenario {
	all := strings.HasPrefix(text, "no fault")
	if all || strings.Contains(text, "the settings under `network`") {
		sc.Network = script.Network{Latency: sc.Network.Latency}
	}
	sc.Timeline = filter(sc.Timeline, func(e script.Entry) bool {
		verb, start := e.Action.Verb(), "at "+regexp.QuoteMeta(e.Trigger.From.String())
		if p := fault.PropertiesOf(verb); all {
			return p.Passive || p.Repairs || slices.Contains(operations, verb)
		}
		if e.Trigger.Kind == script.When {
			start = "that waits for a condition"
		}
		return !compile(fmt.Sprintf("`%s`[^`]* (in line %d|%s)\\b", verb, e.Position.Line, start)).MatchString(text)
	})
	return &sc
}

// operations are the actions that are no faults.
var operations = []string{"burst", "timeout", "join", "remove", "transfer", "snapshot"}

// experiments holds the lines of that section with --details, and a trace for each. The control comes first.
type experiments struct {
	at     int64
	lines  []string
	traces []*Trace
	// title and shown are the section of the default account.
	title string
	shown []string
}

func recordExperiments(f scenarios.File, failed *scenarios.Result, o scenarios.Options) (x experiments) {
	replay := explain.Again(f.For(o.Subject, failed.Seed), o, func(o scenarios.Options) scenarios.Result {
		if o.StopAt == 0 || o.Trace != nil {
			return f.Run(failed.Seed, o)
		}
		x.at, x.traces = int64(o.StopAt), append(x.traces, Record(f, failed.Seed, o))
		return last(x.traces).Result
	}, failed)
	for _, s := range slices.Concat(new(replay.Explain()).Sections(), new(explain.Account(replay)).Sections()) {
		if strings.HasPrefix(s.Title, "experiments, each") {
			x.lines = s.Lines
		} else if strings.HasPrefix(s.Title, "experiments at") {
			x.title, x.shown = s.Title, s.Lines
		}
	}
	x.traces = x.traces[max(len(x.traces)-len(x.lines), 0):] // a control that recovers is repeated at a later time
	return x
}

func (x experiments) check(original *Trace) (problems []string) {
	early := func(t *Trace) moment { return last(filter(t.events, func(e event) bool { return e.at < x.at })).moment }
	for i, t := range x.traces {
		if early(t) != early(original) {
			problems = append(problems, "false: the run differs before the change in: "+x.lines[i])
		}
		s := scope{Trace: t, moment: moment{at: t.now.at}, from: x.at, to: t.now.at}
		problems = append(problems, s.apply(experimentStatements, x.lines[i], x.lines[i], []byte(x.lines[i]))...)
		original.met = append(original.met, t.met...)
	}
	for _, line := range x.shown {
		_, outcome, _ := strings.Cut(line, ": ")
		if !slices.Contains(x.lines, line) || !strings.Contains(x.title, x.lines[0]) || x.lines[0] == "no change: "+outcome ||
			!near(valueOf(strings.Fields(x.title)[2]), x.at) {
			problems = append(problems, fmt.Sprintf("false: %s: %s", x.title, line))
		}
	}
	return problems
}

// experimentStatements describe a repetition from its change to its end.
var experimentStatements = []statement{
	{`^a restart of {nodes}:`, func(s *scope, a args) bool {
		return each(a[0], func(node int64) bool { return s.happened(sim.EventBoot, node, s.from, s.from) != nil })
	}},
	{`^one write to {n}: .* within`, func(s *scope, a args) bool {
		return slices.ContainsFunc(s.events, func(e event) bool {
			return e.at >= s.from && e.node == a[0] && (e.request.Op == kv.Put || e.request.Op == kv.Open)
		})
	}},
	{`which {n} wins|after {n} has won an election`, func(s *scope, a args) bool {
		return s.changes(a[0]+a[1], func(was, is state) bool {
			return is.at >= s.from && is.role == raftdef.Leader && (was.role != is.role || was.term != is.term)
		}) != nil
	}},
	{`no new leader is seen`, func(s *scope, _ args) bool {
		return s.metric("elections", s.to) == s.metric("elections", s.from)
	}},
	{`(a leader is established)? within {t}`, func(s *scope, a args) bool {
		if s.words[0] != "" { // the rest of the run shows that the leader lasts
			return s.leadsSince(s.from + a[1] + precision)
		}
		return near(s.from+a[1], int64(s.Result.Virtual))
	}},
	{`no leader is established`, func(s *scope, _ args) bool {
		const lastingTimeouts = 3
		return !s.leadsSince(s.to - lastingTimeouts*s.timeouts[1])
	}},
	{`the commit index (rises|does not rise)`, func(s *scope, _ args) bool {
		return s.metric("commits", s.to) > s.metric("commits", s.from) == (s.words[0] == "rises")
	}},
	{`a new client is (not )?served`, func(s *scope, _ args) bool { return s.servesNewClient() == (s.words[0] == "") }},
	{`{n} (?:advances, but )?(catches up|does not catch up)`, func(s *scope, a args) bool {
		if s.words[1] == "catches up" {
			return s.follows(a[0], s.metric("commits", s.from))
		}
		leader := s.leaderAt(s.to)
		return leader == 0 || !s.follows(a[0], s.stateAt(leader, s.to).last)
	}},
}

// leadsSince reports whether the leader at the end of the period has led since a time, and still sends.
func (s *scope) leadsSince(at int64) bool {
	leader := s.leaderAt(s.to)
	was, is := s.stateAt(leader, at), s.stateAt(leader, s.to)
	return was.role == raftdef.Leader && was.term == is.term &&
		(is.exact || s.sent.link(leader, 0, leading...).within(s.to-s.timeouts[1], s.to).exist())
}

// follows reports whether a node ends the period in the leader's term, with the entries up to an index.
func (s *scope) follows(node, index int64) bool {
	leader, n := s.latestLeader(s.to), s.stateAt(node, s.to)
	accepted := s.sent.link(node, leader, replies...).within(s.from, s.to).term(n.term).yes().covering(index)
	return n.up && n.term == s.stateAt(leader, s.to).term &&
		(n.exact && n.applied >= index || !n.exact && (node == leader || accepted.exist()))
}
