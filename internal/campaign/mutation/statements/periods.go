package statements

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// periodStatements count what happened over some time, or say that something did not.
var periodStatements = []statement{
	{`the cluster's last progress is at {t}`, func(s *scope, a args) bool {
		at := s.lastCommit(s.to - 1)
		return at == 0 || near(at, a[0]) || near(s.lastCommit(s.to+precision), a[0])
	}},
	{`{n}'s last progress is at {t}`, func(s *scope, a args) bool {
		was, is := s.stateAt(a[0], a[1]+precision), s.stateAt(a[0], s.to-1)
		return is.exact && is.applied <= was.applied || !is.exact && is.last <= was.last
	}},
	{`the check waits for {n} from {t} to {t}`, func(s *scope, a args) bool {
		f, end := &s.Result.Fields, s.Result.At
		return near(a[1], int64(cmp.Or(f.From, end-f.Duration))) && near(a[2], int64(cmp.Or(f.To, end)))
	}},
	{`no message of {n} arrives anywhere between {t} and {t}`, func(s *scope, a args) bool {
		return !s.arrived.link(a[0], 0).inside(a[1], a[2]).exist()
	}},
	{`no client request arrives between {t} and {t}`, func(s *scope, a args) bool {
		return s.happened(sim.EventRequest, 0, a[0]+precision, a[1]-precision) == nil
	}},
	{`{n} answers no client from {t} to {t}`, func(s *scope, a args) bool {
		answers := s.happened(sim.EventAnswer, 0, a[1]+precision, a[2]-precision)
		return !slices.ContainsFunc(answers, func(e event) bool { return e.from == a[0] })
	}},
	{`{n} gets no reply to the {d} requests? that reached {n} from {t} to {t}`, func(s *scope, a args) bool {
		requests := s.arrived.link(a[0], a[2], slices.Concat(leading, campaigns)...)
		return requests.number(a[1], a[3], a[4]) &&
			!s.arrived.link(a[2], a[0]).inside(a[3], a[4]).some(func(m *message) bool { return m.Kind.IsReply() })
	}},
	{`^{n} to {nodes}: ([^,]+)(, dropped)?, (?:at {t}|(?:{d} times|repeatedly) from {t} to {t})((?:(?:, always|; ` +
		`first|; last|; the last \d+, from \S+)?: [^;]*)*)`, func(s *scope, a args) bool {
		return s.seriesHolds(a)
	}},
	{`{n} has answered {d} \w+ calls from {n} since {t} with an error, most recently`, func(s *scope, a args) bool {
		return filter(s.sent.link(a[0], a[2]), func(m *message) bool { return m.failed }).number(a[1], a[3], s.to)
	}},
	{`{n} has answered none of the {d} (\w+) calls from {n} that reached it since {t}`, func(s *scope, a args) bool {
		kinds := leading
		if strings.Contains(s.words[2], "Vote") {
			kinds = campaigns
		}
		return s.arrived.link(a[3], a[0], kinds...).number(a[1], a[4], s.to) &&
			!s.sent.link(a[0], a[3]).inside(a[4], s.to).some(func(m *message) bool { return slices.Contains(kinds, m.Kind-1) })
	}},
	{`\bup to {t}, `, func(s *scope, a args) bool {
		return near(a[0], s.to)
	}},
	{`{n} logs repeatedly from {t} to {t}, most recently: (.*)`, func(s *scope, a args) bool {
		like := filter(s.output, func(l logLine) bool {
			return l.node == a[0] && a[1] <= l.at && l.at <= a[2]+precision &&
				strings.Contains(digits.ReplaceAllString(l.text, ""), digits.ReplaceAllString(s.words[3], ""))
		})
		return len(like) > 1 && near(like[0].at, a[1]) && near(last(like).at, a[2])
	}},
	{`{n} (has sent|has delivered to) {n} neither entries nor a snapshot from {t} to {t}, although n\d+ accepts ` +
		`its heartbeats`, func(s *scope, a args) bool {
		list := s.arrived
		if s.words[1] == "has sent" {
			list = s.sent
		}
		return s.arrived.link(a[2], a[0], replies...).inside(a[3], a[4]).yes().exist() &&
			!list.link(a[0], a[2]).inside(a[3], a[4]).some(func(m *message) bool {
				return len(m.Entries) > 0 || m.Kind == wire.Snapshot
			})
	}},
	{`{n} rejected {d} appends? from {n}(?: and earlier leaders)?(?:, which backed up from entry {d} to entry {d}|, ` +
		`the last after entry {d})?`, func(s *scope, a args) bool {
		rejected := s.sent.link(a[0], 0, wire.AppendReply).no()
		return len(rejected) >= int(a[1]) && (a[4]+a[5] == 0 || last(rejected).asked.Index == a[4]+a[5]) &&
			(a[3] == 0 || rejected.some(func(m *message) bool { return m.asked.Index == a[3] }))
	}},
	{`{n} rejected [^:;]*: its (?:log ends at|messages show a log only up to) entry {d}`, func(s *scope, a args) bool {
		return last(s.states[a[0]]).last == a[1]
	}},
	{`{n} rejected [^:;]*: it replies that its log matches up to entry {d} at most`, func(s *scope, a args) bool {
		return last(s.sent.link(a[0], 0, wire.AppendReply).no()).LastIndex == a[1]
	}},
	{`{n} rejected [^:;]* from {n}[^:;]*: it is in term {d}, and the leader in term {d}`, func(s *scope, a args) bool {
		return s.sent.link(a[0], a[1]).no().term(a[2]).exist() && s.led(a[1], a[3])
	}},
	{`{n} rejected [^:;]* from {n}[^:;]* entry {d}: its own entry there has term {d}, and the ` +
		`leader's term {d}`, func(s *scope, a args) bool {
		return s.held(a[0], a[2], a[3]) && s.held(a[1], a[2], a[4])
	}},
	{`{n} rejected [^:;]*, although (?:it has acknowledged|its snapshot covers) the ` +
		`entries up to {d}`, func(s *scope, a args) bool {
		n := s.stateAt(a[0], last(s.sent.link(a[0], 0, wire.AppendReply).no()).at)
		return n.base == a[1] || !n.exact && s.sent.link(a[0], 0).yes().ending(a[1]).exist()
	}},
	{`{n} was sent {d} snapshots? by {n}(?: and earlier leaders)?(?:, the last of index {d})?(?:, answered {d} and ` +
		`confirmed {d})?`, func(s *scope, a args) bool {
		sent, answers := s.sent.link(0, a[0], wire.Snapshot), s.sent.link(a[0], 0, wire.SnapshotReply)
		return len(sent) >= int(a[1]) && last(sent).Index == a[3] && len(answers) >= int(a[4]) &&
			len(answers.yes()) >= int(a[5])
	}},
	{`{n} is stuck in a snapshot loop: {n} has kept sending it a snapshot since {t}`, func(s *scope, a args) bool {
		sent := s.arrived.link(a[1], a[0], wire.Snapshot)
		return sent.within(a[2], a[2]).exist() && sent.inside(a[2], s.to).exist()
	}},
	{`{n} rejected {d} appends and accepted none`, func(s *scope, a args) bool {
		answers := s.arrived.link(a[0], 0, wire.AppendReply)
		return answers.no().number(a[1], s.from, s.to) && !answers.inside(s.from, s.to).yes().exist()
	}},
	{`{n}(?:, the former leader of term {d},)? rejected {d} vote requests but ` +
		`never campaigned`, func(s *scope, a args) bool {
		return s.arrived.link(a[0], 0, wire.VoteReply, wire.PreVoteReply).no().number(a[2], s.from, s.to) &&
			!s.sent.link(a[0], 0, campaigns...).inside(s.from, s.to).exist() && (a[1] == 0 || s.led(a[0], a[1]))
	}},
	{`{d} leaders (were replaced|were deposed by followers that had just heard from them|stepped down or stopped ` +
		`sending before any other node campaigned)`, func(s *scope, a args) bool {
		elected := int64(len(s.terms(raftdef.Leader, s.from, s.to))) // the last may still lead
		return a[0] <= elected && (a[0] >= elected-1 || s.words[1] != "were replaced" && 2*a[0] >= elected)
	}},
	{`only {d} elections? began in {t}, although the election timeout starts at {t}`, func(s *scope, a args) bool {
		return len(s.terms(raftdef.Candidate, s.to-a[1]-precision, s.to)) == int(a[0]) && near(a[2], s.timeouts[0])
	}},
	{`(?:{d} terms ended in a split vote, most recently term {d}|term {d} ended in a split vote) ` +
		`between {nodes}`, func(s *scope, a args) bool {
		term, candidates := a[1]+a[2], s.terms(raftdef.Candidate, 0, s.now.at)
		leaders, splits := s.terms(raftdef.Leader, 0, s.now.at), int64(0)
		for earlier := range term + 1 {
			if size(candidates[earlier]) > 1 && leaders[earlier] == 0 {
				splits++
			}
		}
		return candidates[term] == a[3] && leaders[term] == 0 && a[0] <= splits
	}},
	{`in {d} of {d} terms a candidate received a majority of the votes and sent nothing as leader, most recently {n} ` +
		`in term {d}, with the votes of {nodes}`, func(s *scope, a args) bool {
		return a[0] <= a[1] && len(s.terms(raftdef.Candidate, s.from, s.to)) == int(a[1]) && s.votes(a[2], a[3]) == a[4] &&
			!s.sent.link(a[2], 0, leading...).within(0, s.to).term(a[3]).exist()
	}},
	{`their election timers fire {d} times(?: after a clock jump)? without ` +
		`starting an election`, func(s *scope, a args) bool {
		return len(s.happened(sim.EventTimer, 0, s.from, s.to)) >= int(a[0])
	}},
	{`no election starts`, func(s *scope, _ args) bool {
		return !s.sent.in(s.id).link(0, 0, campaigns...).exist()
	}},
	{`{nodes} (?:did not start an|reported no new) election(?:.* after the ` +
		`campaign at {t})?`, func(s *scope, a args) bool {
		since := max(a[1], s.lastCommit(s.to), int64(s.Result.Fields.From))
		return s.sent.link(0, 0, campaigns...).inside(since, s.to).senders()&a[0] == 0
	}},
	{`{n} asks only {nodes} for votes and never {n}`, func(s *scope, a args) bool {
		return !s.sent.link(a[0], a[2], campaigns...).inside(s.lastCommit(s.to), s.to).exist()
	}},
	{`no node could reach a majority(?: after {t}| for a total of {t} before {t})?`, func(s *scope, a args) bool {
		return s.lacksQuorum(cmp.Or(a[2], s.to)-1) && (a[0] == 0 || s.lacksQuorum(a[0]+precision)) && a[1] <= a[2]
	}},
	{`the slowest request, of client {d}, reached {n} at {t} and had no answer ` +
		`from it for {t}`, func(s *scope, a args) bool {
		asks := func(e event) bool { return e.client == a[0] }
		answers := func(e event) bool { return e.client == a[0] && e.from == a[1] }
		return slices.ContainsFunc(s.happened(sim.EventRequest, a[1], a[2], a[2]), asks) &&
			!slices.ContainsFunc(s.happened(sim.EventAnswer, 0, a[2]+precision, a[2]+a[3]-precision), answers)
	}},
	{`in {d} terms {n} refused its vote to the only candidate`, func(s *scope, a args) bool {
		var refused int64
		for term, candidates := range s.terms(raftdef.Candidate, s.from, s.to) {
			if size(candidates) == 1 && s.arrived.link(a[1], 0, wire.VoteReply).no().term(term).exist() {
				refused++
			}
		}
		return refused >= a[0]
	}},
	{`no node became a candidate in a new term after {t}`, func(s *scope, a args) bool {
		return len(s.terms(raftdef.Candidate, a[0]+precision, s.to-precision)) == 0
	}},
	{`{n} rejected [^:;]*, although every log matches there`, func(s *scope, a args) bool {
		return last(s.sent.link(a[0], 0, wire.AppendReply).no()).asked.Index == 0
	}},
	{`the request to (\w+) {n}(?: has failed {d} times?, most recently at {n}: .*|, made at {n} at {t}, has ` +
		`not returned)`, func(s *scope, a args) bool {
		like := filter(s.commands, func(c *operator.MemberCommand) bool {
			return c.Operation == s.words[0] && int64(c.Target) == a[1] && (a[2] > 0 && c.Err != nil || a[2] == 0 && !c.Returned)
		})
		return len(like) >= max(int(a[2]), 1) && int64(last(like).Node) == a[3]+a[4]
	}},
	{`other nodes keep disrupting them with a higher term`, func(s *scope, _ args) bool {
		healed := s.Result.Fields.Voters
		return len(filter(s.arrived.within(int64(s.Result.Fields.From), s.to), func(m *message) bool {
			return !slices.Contains(healed, m.From) && slices.Contains(healed, m.To) &&
				m.Term > s.stateAt(int64(m.To), m.at-1).term
		})) > 2
	}},
	{`nodes start elections although they have just heard from their leader`, func(s *scope, _ args) bool {
		return len(filter(s.sent.link(0, 0, campaigns...), func(m *message) bool {
			return s.arrived.within(m.at-s.timeouts[0], m.at).link(0, int64(m.From), appends...).exist()
		})) > 1
	}},
	{`they had recently heard from their leader`, func(s *scope, _ args) bool {
		return s.arrived.link(0, 0, campaigns...).some(func(m *message) bool {
			return s.arrived.within(m.at-s.timeouts[1], m.at).link(0, int64(m.To), appends...).exist()
		})
	}},
	{`the clients were still waiting for {n} after {n} became leader`, func(s *scope, a args) bool {
		return s.is(a[1], func(n state) bool { return n.role == raftdef.Leader }) &&
			slices.ContainsFunc(s.happened(sim.EventRequest, a[0], 0, s.to), func(e event) bool {
				answers := s.happened(sim.EventAnswer, 0, e.at, s.to-precision)
				return !slices.ContainsFunc(answers, func(answer event) bool { return answer.client == e.client })
			})
	}},
	{`commits were waiting for disk syncs on {nodes}`, func(s *scope, a args) bool {
		return each(a[0], func(node int64) bool { return s.is(node, func(n state) bool { return n.synced < n.last }) })
	}},
	{`its nodes are caught in a message storm`, func(s *scope, _ args) bool {
		return s.Result.Code == failure.MessageStorm.Code || s.Result.Code == failure.MessageFlood.Code
	}},
	{`the timeline has asked for (.*)`, func(s *scope, _ args) bool {
		return s.words[0] == s.Result.Fields.Text
	}},
	{`after the campaign at {t}`, func(s *scope, a args) bool {
		return s.sent.link(0, 0, campaigns...).within(a[0], a[0]).exist() ||
			those(everyNode, func(node int64) bool {
				return s.ever(node, func(n state) bool {
					return near(n.at, a[0]) && (n.role == raftdef.Candidate || n.role == raftdef.PreCandidate)
				})
			}) != 0
	}},
}

var (
	digits      = regexp.MustCompile(`\d+`)
	seriesPart  = compile(`(?:(always|first|last)|the last {d}, from {t})?: ([^;]*)`)
	seriesField = compile(`^(\D*){d}(\D*)$`)
)

// votes returns the nodes whose votes of a term have reached a candidate, including its own.
func (s *scope) votes(candidate, term int64) int64 {
	granted := s.past().link(0, candidate, wire.VoteReply).term(term).yes()
	inTime := filter(granted, func(m *message) bool { return s.stateAt(candidate, m.at).term == term })
	return inTime.senders() | 1<<candidate
}

// seriesHolds checks the summary of a node's messages of one type.
func (s *scope) seriesHolds(a args) bool {
	list, from, to := s.arrived, a[4]+a[6], a[4]+a[7]
	name, variant, _ := strings.Cut(s.words[2], " (")
	if strings.Contains(name, "packet") || name == "connection reset" {
		return s.packets.link(a[0], 0).within(from, from).exist() && s.packets.link(a[0], 0).within(to, to).exist()
	}
	if s.words[3] != "" {
		list = s.dropped
	}
	list = filter(list.link(a[0], 0).within(from, to), func(m *message) bool {
		return has(a[1], int64(m.To)) && m.name == name && map[string]bool{
			"": true, "yes)": !m.refuses(), "no)": m.refuses(), "empty)": len(m.Entries) == 0,
			"with entries)": len(m.Entries) > 0,
		}[variant]
	})
	for _, part := range seriesPart.FindAllStringSubmatch(s.words[8], -1) {
		like := filter(list, func(m *message) bool { return m.hasFields(part[4]) })
		holds := like.within(to, to).exist()
		switch {
		case part[1] == "first":
			holds = like.within(from, from).exist()
		case part[1] == "always":
			holds = like.number(a[5], from, to)
		case part[2] != "":
			holds = like.number(valueOf(part[2]), valueOf(part[3]), to)
		}
		if !holds {
			return false
		}
	}
	return list.number(max(a[5], 1), from, to)
}

// hasFields reports whether a message has all the numbers of a list such as "term 2, commit 7".
func (m *message) hasFields(list string) bool {
	values := map[string]int64{
		"term": m.Term, "for term": m.Term, "commit": m.Commit, "entries:": int64(len(m.Entries)),
		"index": m.Index, "prev index": m.Index, "last index": m.Index, "match": m.Index, "has index": m.Index,
		"prev term": m.LogTerm, "last term": m.LogTerm, "to prev index": m.asked.Index, "bytes": m.bytes,
		"last index or hint": m.LastIndex, "hint index": m.LastIndex, "hint term": int64(m.raw.AppendReply.HintTerm),
		"offset": int64(m.raw.Install.Offset + m.raw.InstallReply.Offset),
	}
	for field := range strings.SplitSeq(list, ", ") {
		if f := seriesField.FindStringSubmatch(field); f != nil {
			if value, known := values[strings.TrimSpace(f[1]+f[3])]; known && value != valueOf(f[2]) {
				return false
			}
		}
	}
	return true
}
