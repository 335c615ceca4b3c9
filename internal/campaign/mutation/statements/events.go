package statements

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/fault"
	"raftsim/internal/linux/drive"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// eventStatements describe the event of their line.
var eventStatements = []statement{
	{`entry {d} sets the membership to [^;:]*`, func(s *scope, a args) bool {
		return s.becomes(func(n state) bool { return n.configuration >= a[0] }) && s.before(s.subject).last < a[0]
	}},
	{`with entry {d}, idle sessions expire`, func(s *scope, a args) bool {
		return s.becomes(func(n state) bool { return n.last >= a[0] }) && s.before(s.subject).last < a[0]
	}},
	{`its disk has been wiped`, func(s *scope, _ args) bool {
		return s.happened(sim.EventWipe, s.subject, 0, s.at) != nil
	}},
	{`{n} loses (.*?)(?: and {d} other changes?)?(?:;|$)`, func(s *scope, a args) bool {
		return s.lost(a[0], s.words[1]) && slices.ContainsFunc(s.losses, func(p sim.PowerFailure) bool {
			return int64(p.Node) == a[0] && near(int64(p.At), s.at) && len(p.Lost) == int(a[2])+1
		})
	}},
	{`a thread of {n} stalls for {t}[^;]*`, func(s *scope, a args) bool {
		return s.faulted(s.at, s.at+a[1])
	}},
	{`{n} receives (?:RequestVote|PreVote) from {n} for term {d}(?: \((no last entry|last entry: ` +
		`{place})\))?`, func(s *scope, a args) bool {
		return s.here().link(a[1], a[0], campaigns...).term(a[2]).some(func(m *message) bool {
			return s.words[3] == "" || m.Index == a[4] && (a[5] == 0 || m.LogTerm == a[5])
		})
	}},
	{`{n} receives a vote (rejection )?from {n} in term {d}`, func(s *scope, a args) bool {
		return s.here().link(a[2], a[0], wire.VoteReply).term(a[3]).some(func(m *message) bool {
			return m.OK == (s.words[1] == "")
		})
	}},
	{`{n} receives a heartbeat from {n}, leader of term {d}, with commit index {d}`, func(s *scope, a args) bool {
		return s.here().link(a[1], a[0], appends...).term(a[2]).some(func(m *message) bool {
			return m.Commit == a[3] && len(m.Entries) == 0
		})
	}},
	{`{n} receives {entries}(?: after {place})? from {n}, leader of term {d}`, func(s *scope, a args) bool {
		return s.here().link(a[5], a[0], wire.Append).term(a[6]).ending(max(a[1], a[2])).some(func(m *message) bool {
			return m.Index == a[3] && m.Index+1 == a[1] && (a[4] == 0 || m.LogTerm == a[4])
		})
	}},
	{`{n} receives an acknowledgement from {n} up to index {d}`, func(s *scope, a args) bool {
		return s.here().link(a[1], a[0], replies...).yes().ending(a[2]).exist()
	}},
	{`{n} learns that {n}, in term {d}, rejected the entries after index {d}`, func(s *scope, a args) bool {
		return s.here().link(a[1], a[0]).no().term(a[2]).some(func(m *message) bool { return m.asked.Index == a[3] })
	}},
	{`{n} learns that {n}'s log does not match at index {d} and may match up to {d}`, func(s *scope, a args) bool {
		return s.here().link(a[1], a[0]).no().ending(a[2]).some(func(m *message) bool { return m.LastIndex == a[3] })
	}},
	{`{n} receives InstallSnapshot from {n} \(last entry: index {d}\)`, func(s *scope, a args) bool {
		return s.here().link(a[1], a[0], wire.Snapshot).ending(a[2]).exist()
	}},
	{`{n} learns that {n} has the snapshot up to index {d}`, func(s *scope, a args) bool {
		return s.here().link(a[1], a[0], wire.SnapshotReply).yes().ending(a[2]).exist()
	}},
	{`receives read index {d} from|learns that n\d+ cannot provide a read index`, func(s *scope, a args) bool {
		return s.here().some(func(m *message) bool { return int64(m.raw.Read.Index) == a[0] })
	}},
	{`{n} receives TimeoutNow from {n}, leader of term {d}`, func(s *scope, a args) bool {
		return s.here().link(a[1], a[0], wire.TimeoutNow).term(a[2]).exist()
	}},
	{`{n} receives \w+ of term {d} from {n}`, func(s *scope, a args) bool {
		return s.here().link(a[2], a[0]).term(a[1]).exist()
	}},
	{`(?:receives|sends) (\w+) \(([^)]*)\)(?: from {n}| to {n})?`, func(s *scope, a args) bool {
		return append(s.here(), s.sent.in(s.id)...).link(a[2], a[3]).some(func(m *message) bool {
			return m.String() == s.words[0]+" "+s.words[1]
		})
	}},
	{`{n} sends {entries}`, func(s *scope, a args) bool {
		return s.sent.in(s.id).link(a[0], 0, wire.Append).ending(max(a[1], a[2])).some(func(m *message) bool {
			return m.Index+1 == a[1]
		})
	}},
	{`^(?:{entries}|[^;:]*) from (?:{n}|client {d}) does not reach (?:{n}|client ` +
		`{d}): ([^;:]*)`, func(s *scope, a args) bool {
		reasons := map[sim.Drop]string{
			sim.DropLost: "the network dropped it", sim.DropCut: "the link is cut", sim.DropDown: "the node is down",
			sim.DropNowhere: "there is no such node",
		}
		return s.occurs(func(e event) bool {
			return e.kind == sim.EventDrop && e.from == a[2] && e.node == a[4] && e.client == a[3]+a[5] &&
				reasons[e.drop] == s.words[6]
		}) && (a[0] == 0 || s.dropped.in(s.id).ending(max(a[0], a[1])).exist())
	}},
	{`client {d} asks {n} (?:again )?to ([^:;]*)`, func(s *scope, a args) bool {
		return s.occurs(func(e event) bool {
			return e.client == a[0] && e.node == a[1] && strings.Contains(s.words[2], e.request.Key)
		})
	}},
	{`^{n} (?:answers|redirects|tells|opens a session for) client {d}(?: to {n}|` +
		`:? ([^;]*))?`, func(s *scope, a args) bool {
		return s.occurs(func(e event) bool {
			status, refuses := map[string]kv.Status{
				"that it is not the leader": kv.NotLeader, "that the outcome is unknown": kv.Unknown, "to retry later": kv.Busy,
			}[s.words[3]]
			value := e.response.Result.Value
			return e.kind == sim.EventAnswer && e.client == a[1] && (!refuses || e.response.Status == status) &&
				(a[2] == 0 || int64(e.response.Leader) == a[2]) && strings.Contains(s.line, value[:min(len(value), 20)])
		})
	}},
	{`client {d} wakes up`, func(s *scope, a args) bool {
		return s.occurs(func(e event) bool { return e.kind == sim.EventWake && e.client == a[0] })
	}},
	{`the [\w ,-]+ that began at {t} ends(?:, but another fault still applies to {nodes})?`, func(s *scope, a args) bool {
		return s.faulted(a[0], s.at)
	}},
	{`; until {t}`, func(s *scope, a args) bool {
		return s.faulted(s.at, a[0])
	}},
	{`(?:becomes (\w+) (?:in|of)|steps down in|moves to) term {d}`, func(s *scope, a args) bool {
		return s.becomes(func(n state) bool { return n.role.String() == cmp.Or(s.words[0], "follower") && n.term == a[1] })
	}},
	{`[:,] (?:n\d+ )?votes for (?:{n}|itself)`, func(s *scope, a args) bool {
		return s.becomes(func(n state) bool { return n.vote == cmp.Or(a[0], s.subject) })
	}},
	{`has a snapshot up to index {d}`, func(s *scope, a args) bool {
		return s.becomes(func(n state) bool { return n.base == a[0] })
	}},
	{`(?:commits index|lowers its commit index to) {d}`, func(s *scope, a args) bool {
		return s.becomes(func(n state) bool { return n.reportedCommit == a[0] }) ||
			s.sent.in(s.id).link(s.subject, 0, leading...).some(func(m *message) bool { return m.Commit == a[0] })
	}},
	{`{n}'s (?:log is newer: it ends at|messages have shown a newer log, up to) {place}`, func(s *scope, a args) bool {
		return s.is(a[0], func(n state) bool { return n.last == a[1] && n.lastTerm == a[2] })
	}},
	{`{n} (?:grants no vote, and is not seen to leave term {d}|gives no ` +
		`pre-vote|ignores it)`, func(s *scope, a args) bool {
		return !s.sent.in(s.id).link(a[0], 0, wire.VoteReply, wire.PreVoteReply).yes().exist() &&
			(a[1] == 0 || s.is(a[0], func(n state) bool { return n.term == a[1] }))
	}},
	{`{n} still believes it is the leader, although {n} was elected in term {d}`, func(s *scope, a args) bool {
		believes := func(n state) bool { return n.role == raftdef.Leader && n.term < a[2] }
		return s.is(a[0], believes) && s.led(a[1], a[2])
	}},
	{`{n} was in term {d} before the crash and restarts in term {d}`, func(s *scope, a args) bool {
		return s.before(a[0]).term == a[1] && s.is(a[0], func(n state) bool { return n.term == a[2] })
	}},
	{`{n} has lost {entries}(?: after reporting {entries} as synced)?`, func(s *scope, a args) bool {
		return s.before(a[0]).last == max(a[1], a[2]) && s.before(a[0]).synced >= max(a[3], a[4]) &&
			s.is(a[0], func(n state) bool { return n.last == a[1]-1 })
	}},
	{`this sync began when the log ended at index {d}`, func(s *scope, a args) bool {
		return s.occurs(func(e event) bool { return s.stateAt(e.node, s.timeOf(e.cause)).last == a[0] })
	}},
	{`on arrival {n}'s log (?:is empty|ends at index {d}) and lacks {entries}`, func(s *scope, a args) bool {
		return s.before(a[0]).last == a[1] && s.here().some(func(m *message) bool { return m.Index == max(a[2], a[3]) })
	}},
	{`on arrival {n} has an entry of term {d} at index {d}`, func(s *scope, a args) bool {
		return s.before(a[0]).exact && s.held(a[0], a[2], a[1])
	}},
	{`{n}'s messages show its log only up to index {d}, not entry {d} of term {d}`, func(s *scope, a args) bool {
		return s.before(a[0]).last == a[1] && s.here().some(func(m *message) bool {
			return m.Index == a[2] && m.LogTerm == a[3]
		})
	}},
	{`this append ends at index {d}, and arrives after {n} has acknowledged entry {d}`, func(s *scope, a args) bool {
		return s.here().ending(a[0]).exist() && s.sent.within(0, s.at).link(a[1], 0, replies...).yes().covering(a[2]).exist()
	}},
	{`this reply is to an append of term {d}(?: that ends at index {d})?`, func(s *scope, a args) bool {
		return s.here().term(a[0]).some(func(m *message) bool { return s.words[1] == "" || m.end() == a[1] })
	}},
	{`a majority has now acknowledged entry {d}`, func(s *scope, a args) bool {
		return s.acknowledged(s.subject, a[0])
	}},
	{`{n} goes on leading term {d}`, func(s *scope, a args) bool {
		return s.sent.inside(s.at, s.now.at).link(a[0], 0, leading...).term(a[1]).exist()
	}},
	{`{n} appends the request as entry {d}`, func(s *scope, a args) bool {
		return s.is(a[0], func(n state) bool { return n.last == a[1] })
	}},
	{`the committed entry {d} is from term {d}, but {n} treats it as client \d+'s request`, func(s *scope, a args) bool {
		return s.held(a[2], a[0], a[1])
	}},
	{`{n} installs it over its existing state, with entries up to {d}`, func(s *scope, a args) bool {
		return s.before(a[0]).last == a[1]
	}},
	{`this replaces entry {d} of term {d}, which {n} had before its restart`, func(s *scope, a args) bool {
		return s.held(a[2], a[0], a[1])
	}},
	{`(?:this )?entry {d} (changes the members|is no membership change)`, func(s *scope, a args) bool {
		return append(s.here(), s.sent.in(s.id)...).some(func(m *message) bool {
			k := int(a[0] - m.Index - 1)
			return 0 <= k && k < len(m.Entries) && m.Entries[k].Configuration == (s.words[1] == "changes the members")
		})
	}},
	{`{t} have passed(?:, of which {t} count toward the timer)?`, func(s *scope, a args) bool {
		return max(a[0], a[1]) <= s.at && near(a[0], int64(s.Result.At-s.Result.Fields.From))
	}},
	{`{n} sent its last majority-acknowledged message {t} earlier`, func(s *scope, a args) bool {
		return s.sent.link(a[0], 0, appends...).some(func(m *message) bool { return near(m.at, s.at-a[1]) })
	}},
	{`{nodes} started at the same time`, func(s *scope, a args) bool {
		at := s.timeOf(s.id) // the line's time may be rounded up
		return each(a[0], func(node int64) bool { return len(s.happened(sim.EventBoot, node, at, at)) > 0 })
	}},
	{`it last heard from {n} as leader at {t}`, func(s *scope, a args) bool {
		heard := s.arrived.link(a[0], s.subject, leading...)
		return heard.within(a[1], a[1]).exist() &&
			!heard.inside(a[1], s.at).some(func(m *message) bool { return m.id < s.id })
	}},
	{`the same process has led term {d} before`, func(s *scope, a args) bool {
		return s.led(s.subject, a[0])
	}},
	{`it then rejects an append after entry {d}`, func(s *scope, a args) bool {
		return s.sent.within(s.at, s.to).link(s.subject, 0).no().some(func(m *message) bool { return m.asked.Index == a[0] })
	}},
	{`its crash has undone {d} unsynced changes?, starting with ([^;]*)`, func(s *scope, a args) bool {
		p := last(filter(s.losses, func(p sim.PowerFailure) bool {
			return int64(p.Node) == s.subject && int64(p.At) <= s.at+precision
		}))
		return len(p.Lost) == int(a[0]) && s.lost(s.subject, s.words[1])
	}},
	{`[:,] (?:its|n\d+'s) log ends at (?:{place}|nothing)`, func(s *scope, a args) bool {
		return s.is(s.subject, func(n state) bool { return n.exact && n.last == a[0] && (a[1] == 0 || n.lastTerm == a[1]) })
	}},
	{`shortens its log from index {d} to (?:{place}|nothing)`, func(s *scope, a args) bool {
		return s.before(s.subject).last == a[0] &&
			s.becomes(func(n state) bool { return n.exact && n.last == a[1] && n.lastTerm == a[2] })
	}},
	{`acknowledges index {d}`, func(s *scope, a args) bool {
		return s.sent.in(s.id).link(s.subject, 0, replies...).yes().ending(a[0]).exist()
	}},
	{`names (?:{place}|nothing) as its last entry`, func(s *scope, a args) bool {
		return s.sent.in(s.id).link(s.subject, 0, wire.Vote).some(func(m *message) bool {
			return m.Index == a[0] && (a[1] == 0 || m.LogTerm == a[1])
		})
	}},
	{`gives entry {d} the term {d}`, func(s *scope, a args) bool {
		return s.sent.in(s.id).link(s.subject, 0, wire.Append).ending(a[0]).some(func(m *message) bool {
			return last(m.Entries).Term == a[1]
		})
	}},
	{`{n}'s messages have shown term {d} at index {d}`, func(s *scope, a args) bool {
		return s.held(a[0], a[2], a[1])
	}},
	{`has synced its log up to index {d}`, func(s *scope, a args) bool {
		return s.is(s.subject, func(n state) bool { return n.synced == a[0] })
	}},
	{`{n} has already voted for (?:{n}|itself)`, func(s *scope, a args) bool {
		return s.is(a[0], func(n state) bool {
			return n.vote == cmp.Or(a[1], a[0]) && s.here().link(0, a[0], wire.Vote).term(n.term).exist()
		})
	}},
	{`starts a PreVote round`, func(s *scope, _ args) bool {
		return s.becomes(func(n state) bool { return n.role == raftdef.PreCandidate })
	}},
	{`{n}'s process ends`, func(s *scope, a args) bool {
		return s.is(a[0], func(n state) bool { return n.term == 0 })
	}},
	{`{n}(?:'s (election |heartbeat )?timer fires| ticks)`, func(s *scope, a args) bool {
		stands := s.becomes(func(n state) bool { return n.role != raftdef.Follower })
		return s.occurs(func(e event) bool {
			return e.kind == sim.EventTimer && e.node == a[0] && (stands || e.election == (s.words[1] == "election "))
		})
	}},
	{`the scenario fires {n}'s \w+ timer`, func(s *scope, a args) bool {
		return s.occurs(func(e event) bool { return e.forced && e.node == a[0] })
	}},
	{`{n} sends (RequestVote|RequestPreVote|InstallSnapshot|TimeoutNow|(?:Request)?PreVoteReply|a heartbeat|` +
		`a vote(?: rejection)?|an acknowledgement)\b(?: to {n})?`, func(s *scope, a args) bool {
		return s.sent.in(s.id).link(a[0], a[2]).called(s.words[1]).exist()
	}},
	{`{n} receives (a pre-vote(?: rejection)?|InstallSnapshot|a snapshot reply) from {n}`, func(s *scope, a args) bool {
		return s.here().link(a[2], a[0]).called(s.words[1]).exist()
	}},
	{`{n} receives (UDP|SYN|DATA|ACK|FIN|RST) from {n}`, func(s *scope, a args) bool {
		return s.packets.in(s.id).link(a[2], a[0]).some(func(m *message) bool { return m.name == s.words[1] })
	}},
	{`{n} rejects entries from {n}`, func(s *scope, a args) bool {
		return s.sent.in(s.id).link(a[0], a[1], wire.AppendReply).no().exist()
	}},
	{`(?:sends|receives from n\d+, leader of term {d},|learns that n\d+ (?:accepted|rejected)) an (?:empty )?append ` +
		`(?:with ([^;:]*)|of {d} commands?)`, func(s *scope, a args) bool {
		return append(s.here(), s.sent.in(s.id)...).some(func(m *message) bool {
			return (a[0] == 0 || m.Term == a[0]) &&
				(m.asked.Flaw.Kind != 0 && m.asked.Flaw.String() == s.words[1] || a[2] > 0 && len(m.asked.Entries) == int(a[2]))
		})
	}},
	{`{n} asks {n} for a read index`, func(s *scope, a args) bool {
		return s.here().link(a[0], a[1]).some(func(m *message) bool { return m.raw.Kind == raftdef.MsgReadIndex })
	}},
	{`^the check fails|the violation is detected; --log lists the requests, responses and ` +
		`watch events`, func(s *scope, _ args) bool {
		return s.at+precision >= int64(s.Result.At) || slices.Contains(s.Result.Fields.Events, uint64(s.id))
	}},
	{`the time is counted from here`, func(s *scope, _ args) bool {
		return near(s.at, int64(s.Result.Fields.From))
	}},
	{`{n} logs the uncaught exception|it logs "`, func(s *scope, a args) bool {
		return s.logged(a[0], s.at-precision, s.to)
	}},
	{`{n} sent this before it restarted`, func(s *scope, a args) bool {
		return append(s.here(), s.packets.in(s.id)...).some(func(m *message) bool {
			return s.happened(sim.EventBoot, a[0], m.left, s.at) != nil
		})
	}},
	{`this message is a duplicate`, func(s *scope, _ args) bool {
		return s.here().some(func(m *message) bool {
			return s.past().link(int64(m.From), int64(m.To), m.Kind).some(func(other *message) bool {
				return other.id < m.id && other.String() == m.String()
			})
		})
	}},
	{`this message was overtaken by later messages from {n}`, func(s *scope, a args) bool {
		all := slices.Concat(s.packets, s.arrived)
		return all.in(s.id).some(func(m *message) bool {
			return all.link(a[0], int64(m.To)).some(func(other *message) bool { return other.id < m.id && other.left >= m.left })
		})
	}},
	{`by replying, {n} grants {n} a lease`, func(s *scope, a args) bool {
		return s.here().link(a[1], a[0], appends...).exist()
	}},
	{`this is {n}'s last message that a majority acknowledges`, func(s *scope, a args) bool {
		return s.sent.in(s.id).link(a[0], 0, appends...).exist() &&
			s.majority(s.arrived.within(s.at-precision, s.to).link(0, a[0], replies...).senders()|1<<a[0], s.at)
	}},
	{`this append reaches {n} between its two votes`, func(s *scope, a args) bool {
		return s.here().link(0, a[0], appends...).exist() && s.before(a[0]).vote != 0 &&
			s.sent.within(s.at-precision, s.to).link(a[0], 0, wire.VoteReply).yes().exist()
	}},
	{`the learners are {nodes}`, func(s *scope, a args) bool {
		return s.votersAt(s.at+precision).learners == a[0]
	}},
	{`the thread continues`, func(s *scope, _ args) bool {
		return slices.ContainsFunc(s.faults, func(f fault.Fault) bool {
			// The node's own timer ends the stall, and may fire slightly after the planned time.
			timers := s.happened(sim.EventTimer, s.subject, int64(f.End.At), int64(f.End.At)+precision)
			return f.Stall != nil && (near(int64(f.End.At), s.at) || len(timers) > 0 && timers[0].id == s.id)
		})
	}},
	{`leads a cluster of its own: (.*)`, func(s *scope, _ args) bool {
		return strings.HasPrefix(s.words[0], s.Result.Fields.JoinerSign) && int64(s.Result.Fields.JoinerEvent) == s.id
	}},
	{`{n} redirects client {d} with HTTP {d}, so it sends its request again, to {n}`, func(s *scope, a args) bool {
		return slices.ContainsFunc(s.redirects, func(r operator.Redirect) bool {
			return int64(r.Event) == s.id &&
				[4]int64{int64(r.From), int64(r.Client), int64(r.Status), int64(r.To)} == [4]int64(a)
		})
	}},
	{`no request of a client is left for entry {d}`, func(s *scope, a args) bool {
		return s.sent.in(s.id).link(0, 0, wire.Append).covering(a[0]).exist()
	}},
	{`\(batched with its next input\)`, func(s *scope, _ args) bool {
		return near(s.timeOf(s.id+1), s.at)
	}},
}

// acknowledged reports whether a majority's acknowledgements of an entry have reached a leader in its present term.
func (s *scope) acknowledged(leader, index int64) bool {
	accepted := s.past().link(0, leader, replies...).term(s.stateAt(leader, s.at).term).yes().covering(index)
	return s.majority(accepted.senders()|1<<leader, s.at)
}

// lost reports whether a text starts with a change that a power failure has undone at a node.
func (t *Trace) lost(node int64, text string) bool {
	return slices.ContainsFunc(t.losses, func(p sim.PowerFailure) bool {
		return int64(p.Node) == node &&
			slices.ContainsFunc(p.Lost, func(l drive.Loss) bool { return strings.HasPrefix(text, l.String()) })
	})
}

// quotations repeat the paper, the scenario or a program's output, or report another run.
var quotations = []statement{
	{`\((?:paper|dissertation|Figure)[^)]*\)`, nil},
	{`"(?:[^"\\]|\\.)*"|\x60[^\x60]*\x60|the response is .*`, nil},
	{`^(?:what led to it|onset|timers|what repeats|lost in power failures):$|\(CheckQuorum\)`, nil},
	{`^(?:state at|state just before|(?:n\d+'s )?messages from {t} to) {t}:$|\(counted from {t} to {t}\)|` +
		`^not shown: .*`, nil},
	{`(?:without the bug|if the processes are only killed|if only the changes to|only the latest changes).*`, nil},
}
