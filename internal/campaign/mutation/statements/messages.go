package statements

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// checkMessages returns the false statements in the messages of the failure and of the timers' earlier deviations.
// Unlike in an explanation, words that no pattern covers are no error.
func (t *Trace) checkMessages() (problems []string) {
	if f := t.Result.Finding; f != nil {
		problems = t.checkMessage(f.Detail, &f.Fields, int64(t.Result.At))
	}
	for _, d := range t.Result.Deviations {
		if k := failure.Lookup(d.Property, d.Code); k != nil && k.About&failure.Timers != 0 && d.At <= t.Result.At {
			problems = append(problems, t.checkMessage(k.Message(d.Fields), &d.Fields, int64(d.At))...)
		}
	}
	return problems
}

// checkMessage takes only the period from the fields. All other values come from the text.
func (t *Trace) checkMessage(text string, f *failure.Fields, at int64) []string {
	s := scope{Trace: t, moment: moment{at: at}, from: int64(f.From), to: cmp.Or(int64(f.To), at)}
	return s.apply(messageStatements, text, text, []byte(text))
}

var messageStatements = slices.Concat(stallMessages, ruleMessages, timerMessages, expectationMessages)

// stallMessages describe the wait of the progress check.
var stallMessages = []statement{
	{`(?:did not recover within|healthy and connected for|was not served within) {t}`, func(s *scope, a args) bool {
		return s.from+a[0] <= s.at+precision
	}},
	{`the quorum {nodes} was heal`, func(s *scope, a args) bool {
		return each(a[0], func(node int64) bool { return s.stateAt(node, s.at).reaches&a[0] == a[0] })
	}},
	{`{t} after the last fault ended`, func(s *scope, a args) bool {
		return a[0] <= s.at && !slices.ContainsFunc(s.events, func(e event) bool {
			return e.at > s.at-a[0]+precision && e.at < s.at && (e.kind == sim.EventCut || e.kind == sim.EventPause)
		})
	}},
	{`no node acts as leader`, func(s *scope, _ args) bool {
		return s.sent.link(0, 0, leading...).inside(max(s.from, s.at-s.timeouts[0]), s.at).senders()&s.healed() == 0
	}},
	{`there is no leader(?:;|$)|no leader has a majority|no majority follows|ended without a leader`,
		func(s *scope, _ args) bool { return s.leaderAt(s.at) == 0 || s.leaderAt(s.at-1) == 0 }},
	{`{n}(?:, which| still)?(?: leads| led|, (?:the )?leader of| won the election of) term {d}`,
		func(s *scope, a args) bool {
			return s.led(a[0], a[1]) || s.sent.link(a[0], 0, leading...).term(a[1]).exist() ||
				s.majority(s.votes(a[0], a[1]), s.at) && !strings.Contains(s.line, "which leads")
		}},
	{`{n} (?:does not follow|has stopped answering) {n}, which leads term {d}`, func(s *scope, a args) bool {
		accepted := s.sent.link(a[0], a[1], replies...).term(a[2]).yes().inside(s.from, s.at)
		n := s.stateAt(a[0], s.at)
		return n.term != a[2] || n.exact && n.role != raftdef.Follower || !accepted.exist()
	}},
	{`{n} no longer hears from {n}`, func(s *scope, a args) bool {
		return !s.arrived.link(a[1], a[0], leading...).inside(s.from, s.at).exist()
	}},
	{`{n} rejects the appends of {n}`, func(s *scope, a args) bool {
		return s.sent.link(a[0], a[1], replies...).within(s.from, s.at).no().exist()
	}},
	{`{n} is not seen to accept an append beyond entry {d}`, func(s *scope, a args) bool {
		return !s.sent.link(a[0], 0, replies...).term(s.stateAt(a[0], s.at).term).inside(s.from, s.at).yes().
			covering(a[1] + 1).exist()
	}},
	{`{n} has (?:received|accepted) the snapshot of index {d} from {n} {d} times`, func(s *scope, a args) bool {
		return len(s.arrived.link(a[2], a[0], wire.Snapshot).ending(a[1])) >= int(a[3])
	}},
	{`{n} needs entries that {n} has compacted`, func(s *scope, a args) bool {
		leader := s.stateAt(a[1], s.at)
		return leader.base > s.stateAt(a[0], s.at).commit || !leader.exact && s.sent.link(a[1], a[0], wire.Snapshot).exist()
	}},
	{`leaders are elected but do not last`, func(s *scope, _ args) bool {
		return len(s.terms(raftdef.Leader, s.from, s.at)) > 0
	}},
	{`a new client was not served`, func(s *scope, _ args) bool { return !s.servesNewClient() }},
	{`nodes exchanged {d} messages within {t}`, func(s *scope, a args) bool {
		return max(len(s.sent.within(s.at-a[1]-precision, s.at)), len(s.packets.within(s.at-a[1]-precision, s.at)),
			len(s.arrived.within(s.at-a[1]-precision, s.at))) >= int(a[0])
	}},
	{`{n} keeps retrying, and {n} has rejected {d} appends`, func(s *scope, a args) bool {
		return len(s.sent.link(a[1], a[0], replies...).no()) >= int(a[2])
	}},
}

// ruleMessages come from the tests of rules and interruptions that require progress.
var ruleMessages = []statement{
	{`served no write for {t}`, func(s *scope, a args) bool { return !s.wrote(s.to-a[0], s.to) }},
	{`elected no leader in {t}`, func(s *scope, a args) bool {
		return a[0] <= s.to && len(s.terms(raftdef.Leader, s.to-a[0]+precision, s.to-precision)) == 0
	}},
	{`^{n}.* did not campaign (?:in|for) {t}`, func(s *scope, a args) bool {
		return s.sent.link(a[0], 0, campaigns...).pause(s.from, s.to) >= a[1]
	}},
	{`in {t}: {n}, .* refused {d} requests and never campaigned`, func(s *scope, a args) bool {
		return s.sent.link(a[1], 0, wire.VoteReply, wire.PreVoteReply).no().number(a[2], s.to-a[0], s.to) &&
			!s.sent.link(a[1], 0, campaigns...).inside(s.to-a[0], s.to).exist()
	}},
	{`in {t}: {n}, .* granted none of {d} requests`, func(s *scope, a args) bool {
		return s.arrived.link(0, a[1], campaigns...).number(a[2], s.to-a[0], s.to) &&
			!s.sent.link(a[1], 0, wire.VoteReply).inside(s.to-a[0], s.to).yes().exist()
	}},
	{`^{n} .* sent nothing to the member {n} in {t}`, func(s *scope, a args) bool {
		return !s.sent.link(a[0], a[1], leading...).inside(s.to-a[2], s.to).exist()
	}},
	{`the member {n} moved .* no message of {n} arrived there in {t}`, func(s *scope, a args) bool {
		return !s.arrived.link(a[1], a[0], leading...).inside(s.to-a[2], s.to).exist()
	}},
	{`^{n} .* had sent no heartbeat for {t} when {n} started`, func(s *scope, a args) bool {
		return s.sent.link(a[2], 0, campaigns...).some(func(m *message) bool {
			return m.Term > int64(s.Result.Fields.Term) && !s.sent.link(a[0], 0, leading...).inside(m.at-a[1], m.at).exist()
		})
	}},
	{`^{n}.* started an election {t} after (?:it [a-z ]+ )?{n}`, func(s *scope, a args) bool {
		exchanged := append(s.arrived.link(a[2], a[0]), s.sent.link(a[0], a[2])...)
		return s.sent.link(a[0], 0, campaigns...).some(func(m *message) bool {
			return exchanged.within(m.at-a[1]-precision, m.at-a[1]).exist()
		})
	}},
	{`^{n} followed .* neither served nor refused a \w+ for {t}`, func(s *scope, a args) bool {
		return slices.ContainsFunc(s.happened(sim.EventRequest, a[0], 0, s.at), func(e event) bool {
			return s.waits(e.client, e.at, s.timeOf(e.cause)+a[1])
		})
	}},
	{`^{n}, leader of term {d}, still announced commit index {d}`, func(s *scope, a args) bool {
		sent := s.sent.link(a[0], 0, appends...).term(a[1])
		return sent.exist() && last(sent).Commit == a[2]
	}},
}

// timerMessages give durations on the node's own clock, without the time for which it had to wait.
var timerMessages = []statement{
	{`^{n}(?:, leader of term \d+,)? sends (?:the learner )?{n} (nothing|no entry) for {t}`, func(s *scope, a args) bool {
		return s.lasts(a[0], a[3]) && !s.sent.link(a[0], a[1], leading...).inside(s.from, s.to).some(func(m *message) bool {
			return s.words[2] == "nothing" || len(m.Entries) > 0
		})
	}},
	{`^{n} is not seen as a candidate in a new election for {t}`, func(s *scope, a args) bool {
		term := s.stateAt(a[0], s.from+precision).term
		return s.lasts(a[0], a[1]) &&
			!s.sent.link(a[0], 0, wire.Vote).inside(s.from, s.to).some(func(m *message) bool { return m.Term > term })
	}},
	{`^{n} (?:campaigns|has campaigned \d+ times|stops leading term \d+|enters term .*?|accepts a write)(?: only)? {t} ` +
		`after`, func(s *scope, a args) bool {
		return near(a[1], s.to-s.from) || s.hasOwnClock(a[0])
	}},
	{`^{n} .* {t} after (?:an append|a snapshot) from {n}`, func(s *scope, a args) bool {
		return s.lasts(a[0], a[1]) && s.arrived.link(a[2], a[0], leading...).within(0, s.from).exist()
	}},
	{`^{n} still leads term {d}, and no majority of the voters has answered it for {t}`, func(s *scope, a args) bool {
		answers := s.arrived.link(0, a[0], replies...).term(a[1]).inside(cmp.Or(s.from, s.to-a[2]), s.to)
		voters := cmp.Or(s.stateAt(a[0], s.to).voters, s.votersAt(s.to))
		return s.lasts(a[0], a[2]) && !voters.majority(answers.senders()|1<<a[0])
	}},
	{`^{n} receives no message for {t} .* its term rises by only {d}`, func(s *scope, a args) bool {
		return s.lasts(a[0], a[1]) && !s.arrived.link(0, a[0]).inside(s.from, s.from+a[1]).exist()
	}},
	{`^{n} is idle, and sends {n} {d} heartbeats in {t}`, func(s *scope, a args) bool {
		return s.lasts(a[0], a[3]) && s.sent.link(a[0], a[1], appends...).number(a[2], s.from, s.to)
	}},
	{`^{n} restarts its election timer although it does not grant {n} its vote in term {d}`, func(s *scope, a args) bool {
		return s.arrived.link(a[1], a[0], campaigns...).term(a[2]).exist() &&
			!s.sent.link(a[0], a[1], wire.VoteReply).term(a[2]).inside(s.from, s.to).yes().exist()
	}},
}

// expectationMessages have two wordings: with the line of a scenario file, and without.
var expectationMessages = []statement{
	{`no leader was ever elected|but none was elected`, func(s *scope, _ args) bool { return s.leaderless(0, s.at) }},
	{`there has been (?:no leader|none) since {t}`, func(s *scope, a args) bool { return s.leaderless(a[0], s.at) }},
	{`no leader in the first {t}`, func(s *scope, a args) bool { return s.leaderless(0, a[0]) }},
	{`no leader for (?:\S+ in total \(longest: )?{t} from t={t}`, func(s *scope, a args) bool {
		return s.leaderless(a[1], a[1]+a[0])
	}},
	{`no write of the workload was acknowledged for {t} from t={t}`, func(s *scope, a args) bool {
		return !s.wrote(a[1], a[1]+a[0])
	}},
	{`{d} of {d} requests [a-z ]*\(longest wait: {t} from t={t}\)`, func(s *scope, a args) bool {
		clients := map[int64]bool{}
		return a[0] <= a[1] && slices.ContainsFunc(s.events, func(e event) bool {
			first := !clients[e.client]
			clients[e.client] = true
			return first && e.client != 0 && s.waits(e.client, a[3], a[3]+a[2])
		})
	}},
	{`expected (elections|commits|terms) .* there w(?:as|ere) {d}|^{d} (elections|commits|terms) `,
		func(s *scope, a args) bool {
			count := func(at int64) int64 { return s.metric(s.words[0]+s.words[3], at) }
			return count(s.to-1)-count(s.from) <= a[1]+a[2] && a[1]+a[2] <= count(s.to)-count(s.from-1)
		}},
	{`{n} has not applied {d} of {d} committed entries`, func(s *scope, a args) bool {
		return s.metric("commits", s.at) == a[2] && s.is(a[0], func(n state) bool { return n.applied == a[2]-a[1] })
	}},
	{`{n} has applied entries up to {d}, {n} up to {d}`, func(s *scope, a args) bool {
		return s.is(a[0], func(n state) bool { return n.applied == a[1] }) &&
			s.is(a[2], func(n state) bool { return n.applied == a[3] })
	}},
}

// healed returns the nodes of which the progress check requires progress.
func (t *Trace) healed() int64 { return cmp.Or(setIn(failure.List(t.Result.Fields.Voters)), everyNode) }

func (s *scope) hasOwnClock(node int64) bool { return s.happened(sim.EventClock, node, 0, s.to) != nil }

// lasts reports whether a duration on a node's clock fits into the period.
func (s *scope) lasts(node, duration int64) bool {
	return duration <= s.to-s.from+precision || s.hasOwnClock(node)
}

// pause returns the longest time without a message between two times, rounded up.
func (l messages) pause(from, to int64) (longest int64) {
	for _, m := range l.within(from, to) {
		longest, from = max(longest, m.at-from), m.at
	}
	return max(longest, to-from) + precision
}

// latestLeader returns the running leader with the latest term, or 0.
func (t *Trace) latestLeader(at int64) (leader int64) {
	var term int64
	for node := range int64(len(t.states)) {
		if n := t.stateAt(node, at); n.up && n.role == raftdef.Leader && n.term >= term {
			leader, term = node, n.term
		}
	}
	return leader
}

// leaderAt returns the latest leader if it reaches a majority in its term, and otherwise 0.
func (t *Trace) leaderAt(at int64) int64 {
	leader := t.latestLeader(at)
	term := t.stateAt(leader, at).term
	if !t.majority(those(t.partners(leader, at), func(peer int64) bool { return t.stateAt(peer, at).term == term }), at) {
		return 0
	}
	return leader
}

// leaderless reports whether no leader has a majority between two printed times.
func (t *Trace) leaderless(from, to int64) bool {
	return to <= int64(t.Result.At)+precision && !slices.ContainsFunc(t.events, func(e event) bool {
		return from+precision < e.at && e.at < to-precision && t.leaderAt(e.at) != 0
	})
}

// completed returns the operations that have returned between two printed times.
func (t *Trace) completed(from, to int64) []checker.Operation {
	return filter(t.Result.History.Operations(), func(o checker.Operation) bool {
		return !o.Unknown && from+precision < int64(o.Return) && int64(o.Return) < to-precision
	})
}

// wrote reports whether a write of the workload was acknowledged between two printed times.
func (t *Trace) wrote(from, to int64) bool {
	return slices.ContainsFunc(t.completed(from, to), func(o checker.Operation) bool {
		return o.Op != kv.Get && o.Key != t.probeKey
	})
}

// waits reports whether a client completes no operation between two printed times.
func (t *Trace) waits(client, from, to int64) bool {
	return to <= int64(t.Result.At)+precision &&
		!slices.ContainsFunc(t.completed(from, to), func(o checker.Operation) bool { return int64(o.Client) == client })
}

// servesNewClient reports whether the newest client that uses the key "probe" has read it, and whether any later
// clients, which repeat the workload's failed requests, end with a success.
func (s *scope) servesNewClient() bool {
	var read, answer event
	for _, e := range filter(s.events, func(e event) bool { return e.at >= s.from }) {
		if e.request.Key == "probe" && e.client >= read.client {
			read = e
		}
		if e.kind == sim.EventAnswer && e.client == read.client && e.response.Status == kv.OK {
			answer = e
		}
	}
	repeat := last(filter(s.events, func(e event) bool { return e.client > read.client && e.kind != sim.EventWake }))
	return read.request.Op == kv.Get && answer.client == read.client && answer.response.Seq == read.request.Seq &&
		(repeat.id == 0 || repeat.kind == sim.EventAnswer && repeat.response.Status == kv.OK)
}

// metric returns the value of a scenario's counter at a time.
func (t *Trace) metric(name string, at int64) (value int64) {
	for _, states := range t.states {
		var was state
		for _, n := range filter(states, func(n state) bool { return n.at <= at }) {
			switch {
			case name == "commits":
				value = max(value, n.commit)
			case name == "terms":
				value = max(value, n.term)
			case n.role == raftdef.Leader && (was.role != n.role || was.term != n.term):
				value++
			}
			was = n
		}
	}
	return value
}
