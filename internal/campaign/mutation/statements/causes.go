package statements

import (
	"maps"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/fault"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// causeStatements cite single facts from earlier in the run.
var causeStatements = []statement{
	{`the election timeout of {nodes} could run until {t}`, func(s *scope, a args) bool {
		return a[1]+precision >= s.at && each(a[0], func(node int64) bool {
			return s.stateAt(node, s.at-1).role == raftdef.Follower || s.stateAt(node, s.at-1).at < a[1]
		})
	}},
	{`(?:the log has more entries for it than there were requests: )?{n} (?:sent |sent it as |sent it again as ` +
		`)?entry {d}(?: in term| and then redirected the client|$)(?: {d})?`, func(s *scope, a args) bool {
		return s.sent.link(a[0], 0, wire.Append).covering(a[1]).some(func(m *message) bool {
			return m.Index < a[1] && (a[2] == 0 || m.Term == a[2])
		})
	}},
	{`{n} keeps sending {n} appends with (.*), which fits no log`, func(s *scope, a args) bool {
		return s.sent.link(a[0], a[1], wire.Append).some(func(m *message) bool {
			return m.Flaw.Kind != 0 && m.Flaw.String() == s.words[2]
		})
	}},
	{`That began after a late rejection of its append of term {d}`, func(s *scope, a args) bool {
		return s.arrived.link(0, int64(s.Result.Fields.Leader), wire.AppendReply).no().term(a[0]).exist()
	}},
	{`{n} had sent it an append with previous index {d} and previous term 0`, func(s *scope, a args) bool {
		return s.arrived.link(a[0], 0, wire.Append).some(func(m *message) bool { return m.Index == a[1] && m.LogTerm == 0 })
	}},
	{`a thread of n\d+ had just continued after a stall .*, during which {n} had moved ` +
		`on to term {d}`, func(s *scope, a args) bool {
		return s.sent.link(a[0], 0).term(a[1]).exist()
	}},
	{`{n} had restarted and voted for {n}, {t} after its last reply to {n}`, func(s *scope, a args) bool {
		return s.sent.link(a[0], a[1], wire.VoteReply).yes().some(func(m *message) bool {
			return s.sent.link(a[0], a[3], replies...).within(m.at-a[2]-precision, m.at-a[2]).exist()
		})
	}},
	{`{n} stepped down at {t}, {t} after it had last heard from a majority`, func(s *scope, a args) bool {
		heard := s.arrived.link(0, a[0])
		return s.resigned(a[0], a[1]) && !s.majority(heard.inside(a[1]-a[2]+precision, a[1]).senders()|1<<a[0], a[1]) &&
			s.majority(heard.within(a[1]-a[2]-precision, a[1]).senders()|1<<a[0], a[1])
	}},
	{`{n}'s term {d} deposed the leader {n} at {t}`, func(s *scope, a args) bool {
		return s.resigned(a[2], a[3]) && s.arrived.link(a[0], a[2]).term(a[1]).within(0, a[3]).exist()
	}},
	{`{n} has acknowledged entry {d} and received commit index {d}, but has not applied entry {d}(?: through the ` +
		`apply channel)?`, func(s *scope, a args) bool {
		return s.sent.link(a[0], 0, replies...).yes().ending(a[1]).exist() && int64(s.Result.Fields.Applied) == a[3]-1 &&
			s.arrived.link(0, a[0], appends...).some(func(m *message) bool { return m.Commit == a[2] })
	}},
	{`{n} has announced commit index {d}, but its apply channel has delivered nothing since {t}`,
		func(s *scope, a args) bool {
			return s.sent.link(a[0], 0, appends...).some(func(m *message) bool { return m.Commit == a[1] }) &&
				!slices.ContainsFunc(s.output, func(l logLine) bool {
					return l.node == a[0] && l.at > a[2]+precision && strings.Contains(l.text, "[lab] applied ")
				})
		}},
	{`{n} has not applied all the entries that it knows to be committed`, func(s *scope, a args) bool {
		return s.is(a[0], func(n state) bool { return n.applied < n.commit })
	}},
	{`{n} does not commit entry {d} of its term {d}, although a majority has acknowledged it(?:; its first ` +
		`uncommitted entry, {d}, has an earlier term)?`, func(s *scope, a args) bool {
		n := s.stateAt(a[0], s.at)
		return n.commit < a[1] && s.held(a[0], a[1], a[2]) && s.acknowledged(a[0], a[1]) && (a[3] == 0 || a[3] == n.commit+1)
	}},
	{`the appends of {n} give entry {d} the term {d}, although entry {d} has the term {d}`, func(s *scope, a args) bool {
		gives := func(index, term int64) bool {
			return s.sent.link(a[0], 0, wire.Append).some(func(m *message) bool { return m.Index == index && m.LogTerm == term })
		}
		return gives(a[1], a[2]) && gives(a[3], a[4])
	}},
	{`At {t}, {n} logs an uncaught .*, and its process keeps running`, func(s *scope, a args) bool {
		return s.stateAt(a[1], s.at).up && slices.ContainsFunc(s.output, func(l logLine) bool {
			return l.node == a[1] && max(l.at-a[0], a[0]-l.at) <= precision
		})
	}},
	{`the leader {n} cannot reach {n}`, func(s *scope, a args) bool {
		return !has(s.connected(a[0], s.at-1), a[1]) || !s.arrived.link(a[1], a[0]).inside(s.at-s.timeouts[0], s.at).exist()
	}},
	{`the last former leader is {n}, in term {d}`, func(s *scope, a args) bool {
		leaders := slices.Collect(maps.Keys(s.terms(raftdef.Leader, 0, s.to)))
		return s.led(a[0], a[1]) && len(filter(leaders, func(term int64) bool { return term > a[1] })) <= 1
	}},
	{`the leader of term {d} did not last`, func(s *scope, a args) bool {
		return s.terms(raftdef.Leader, 0, s.to)[a[0]] != 0
	}},
	{`the latest leader, {n}, was elected only at {t}`, func(s *scope, a args) bool {
		return has(s.terms(raftdef.Leader, a[1], a[1])[s.stateAt(a[0], s.to-1).term], a[0])
	}},
	{`the first election started only at {t} \({n}, term {d}\)`, func(s *scope, a args) bool {
		return has(s.terms(raftdef.Candidate, a[0], a[0])[a[2]], a[1])
	}},
	{`{n} keeps asking for votes in term {d} instead of starting a new term`, func(s *scope, a args) bool {
		return s.sent.link(a[0], 0, wire.Vote).term(a[1]).exist() && s.stateAt(a[0], s.to).term == a[1]
	}},
	{`{nodes} ignored {n}'s vote request for term {d}`, func(s *scope, a args) bool {
		return s.votes(a[1], a[2])&a[0] == 0 &&
			each(a[0], func(node int64) bool { return s.arrived.link(a[1], node, wire.Vote).term(a[2]).exist() })
	}},
	{`{nodes} gave {n} no pre-vote`, func(s *scope, a args) bool {
		return each(a[0], func(node int64) bool {
			return len(s.arrived.link(a[1], node, wire.PreVote)) > len(s.sent.link(node, a[1], wire.PreVoteReply).yes())
		})
	}},
	{`had heard from its leader {n} (?:only )?{t} (?:earlier|before it campaigned)`, func(s *scope, a args) bool {
		return s.arrived.link(a[0], 0, appends...).some(func(heard *message) bool {
			later := s.events[len(filter(s.events, func(e event) bool { return e.at < heard.at+a[1]-precision })):]
			return len(later) > 0 && near(later[0].at, heard.at+a[1])
		})
	}},
	{`(?:it still led|and last led|as leader of|after leading) term {d}(?: with a log that reached index ` +
		`{d} or beyond)?`, func(s *scope, a args) bool {
		return those(everyNode, func(node int64) bool {
			return s.led(node, a[0]) && s.ever(node, func(n state) bool { return n.term == a[0] && n.last >= a[1] })
		}) != 0
	}},
	{`it had received {n}'s vote {d} times`, func(s *scope, a args) bool {
		return len(s.arrived.link(a[0], s.subject, wire.VoteReply).yes().term(int64(s.Result.Fields.Term))) == int(a[1])
	}},
	{`(?:had also received {n}'s|counts a) vote from term {d}`, func(s *scope, a args) bool {
		return s.arrived.link(a[0], s.subject, wire.VoteReply).yes().term(a[1]).exist()
	}},
	{`{n} had sent no RequestVote in that term`, func(s *scope, a args) bool {
		return !s.sent.link(a[0], 0, wire.Vote).term(int64(s.Result.Fields.Term)).exist()
	}},
	{`{n} did not wait for any vote`, func(s *scope, a args) bool {
		return size(s.votes(a[0], int64(s.Result.Fields.Term))) == 1
	}},
	{`{n} votes for {n} in term {d}, and after a restart for {n} too`, func(s *scope, a args) bool {
		voted := func(node int64) bool {
			return s.sent.link(a[0], node, wire.VoteReply).term(a[2]).yes().exist() ||
				node == a[0] && s.sent.link(node, 0, wire.Vote).term(a[2]).exist()
		}
		return voted(a[1]) && voted(a[3])
	}},
	{`{n} carries its vote for {n} from term {d} over into term {d}`, func(s *scope, a args) bool {
		return s.changes(a[0], func(was, is state) bool {
			return was.term == a[2] && is.term == a[3] && was.vote == a[1] && is.vote == a[1]
		}) != nil
	}},
	{`{n} (?:is in|leads) term {d},? but (?:accepts a message from|grants) {n}(?:, leader|'s vote ` +
		`request) of term {d}`, func(s *scope, a args) bool {
		return s.arrived.link(a[2], a[0]).term(a[3]).some(func(m *message) bool {
			return s.stateAt(a[0], m.at-1).term == a[1]
		})
	}},
	{`{n} grants {n} a vote in term {d}, but has that vote neither in memory nor on disk`, func(s *scope, a args) bool {
		return s.sent.link(a[0], a[1], wire.VoteReply).term(a[2]).yes().exist() && last(s.states[a[0]]).vote != a[1]
	}},
	{`it acknowledges the entries up to {d}`, func(s *scope, a args) bool {
		return s.sent.link(s.subject, 0, replies...).yes().ending(a[0]).exist()
	}},
	{`it has not written that entry at all: with unsynced entries, its log ends ` +
		`at index {d}`, func(s *scope, a args) bool {
		return last(s.states[s.subject]).last == a[0] && a[0] < int64(s.Result.Fields.Index)
	}},
	{`it is not one of those voters`, func(s *scope, _ args) bool {
		return !slices.Contains(s.Result.Fields.Voters, s.Result.Fields.Node)
	}},
	{`{n} answers a message that {n} sent in term {d} with term {d} and echoes its round {d}, which n\d+ may mistake ` +
		`for a current confirmation`, func(s *scope, a args) bool {
		return s.arrived.link(a[1], a[0]).term(a[2]).some(func(m *message) bool {
			return int64(m.raw.Append.Round) == a[4]
		}) &&
			s.sent.link(a[0], a[1]).term(a[3]).some(func(m *message) bool { return int64(m.raw.AppendReply.Round) == a[4] })
	}},
	{`{n} answers client {d} as if its request had been committed as entry {d}, but that entry was overwritten after ` +
		`n\d+ was deposed`, func(s *scope, a args) bool {
		return slices.ContainsFunc(s.happened(sim.EventRequest, a[0], 0, s.at), func(e event) bool {
			return e.client == a[1] && s.stateAt(a[0], e.at).last == a[2]
		})
	}},
	{`The request of client {d} to .* was applied twice: as entry {d} and as entry {d}`, func(s *scope, a args) bool {
		return a[1] == int64(s.Result.Fields.OtherIndex) && a[2] == int64(s.Result.Fields.Index)
	}},
	{`{n}, leader of term {d}, overwrites its own entry {d} of term {d}`, func(s *scope, a args) bool {
		return s.led(a[0], a[1]) && s.held(a[0], a[2], a[3]) && s.held(a[0], a[2], a[1])
	}},
	{`still uses the configuration from the overwritten entry {d}: the latest configuration in its log ` +
		`is entry {d}`, func(s *scope, a args) bool {
		return last(s.states[s.subject]).configuration == a[0] && a[1] == int64(s.Result.Fields.Index)
	}},
	{`entry {d}, which held its previous configuration, has been overwritten`, func(s *scope, a args) bool {
		return s.ever(s.subject, func(n state) bool { return n.configuration == a[0] })
	}},
	{`it kept no entry after index {d}`, func(s *scope, a args) bool {
		return last(s.states[s.subject]).last == a[0]
	}},
	{`none of its own messages has carried term {d}`, func(s *scope, a args) bool {
		return !s.sent.link(s.subject, 0).some(func(m *message) bool {
			return m.Term == a[0] && m.Kind != wire.PreVote && m.Kind != wire.PreVoteReply
		})
	}},
	{`the acknowledgement from {n} has term {d}, so it does not count`, func(s *scope, a args) bool {
		return s.arrived.link(a[0], s.subject, replies...).term(a[1]).exist()
	}},
	{`had also received late replies from {nodes}, to appends of term {d}`, func(s *scope, a args) bool {
		return s.arrived.link(0, s.subject, replies...).term(a[1]).senders()&a[0] != 0
	}},
	{`the replies from {nodes} covered its log only up to index {d}`, func(s *scope, a args) bool {
		accepted := s.arrived.link(0, s.subject, replies...).term(int64(s.Result.Fields.Term)).yes()
		return accepted.ending(a[1]).senders()&a[0] != 0 && accepted.covering(a[1]+1).senders()&a[0] == 0
	}},
	{`in term {d}, (?:only {nodes}|no follower) had acknowledged it`, func(s *scope, a args) bool {
		accepted := s.arrived.link(0, s.subject, replies...).term(a[0]).yes().covering(int64(s.Result.Fields.Index))
		return accepted.senders() == a[1]&^(1<<s.subject)
	}},
	{`{n} had acknowledged that index for an append of term {d}`, func(s *scope, a args) bool {
		return s.arrived.link(a[0], s.subject, replies...).term(a[1]).yes().covering(int64(s.Result.Fields.Index)).exist()
	}},
	{`a majority had the entry, but it is of term {d}, and {n} leads term {d}`, func(s *scope, a args) bool {
		return s.held(a[1], int64(s.Result.Fields.Index), a[0]) && s.led(a[1], a[2])
	}},
	{`(?:(?:holding )?an entry of|that entry of|its own is of) term {d}(?: had replaced| in its log| at ` +
		`that index|$)`, func(s *scope, a args) bool {
		return s.held(s.subject, int64(s.Result.Fields.Index), a[0])
	}},
	{`it had accepted entry {d} from {n}, leader of term {d}`, func(s *scope, a args) bool {
		return s.sent.link(s.subject, a[1], replies...).term(a[2]).yes().covering(a[0]).exist()
	}},
	{`it had accepted an append that follows entry {d} of term {d}`, func(s *scope, a args) bool {
		return s.sent.link(s.subject, 0, replies...).yes().some(func(m *message) bool {
			return m.asked.Index == a[0] && m.asked.LogTerm == a[1]
		})
	}},
	{`it had received commit index {d} in an append that covers its log only up ` +
		`to index {d}`, func(s *scope, a args) bool {
		return s.arrived.link(0, s.subject, appends...).ending(a[1]).some(func(m *message) bool { return m.Commit == a[0] })
	}},
	{`(?:lacks|'s log ends at {place}, although it acknowledged) entry {d}(?:, which it ` +
		`acknowledged)? in term {d}`, func(s *scope, a args) bool {
		return s.sent.link(s.subject, 0, replies...).term(a[3]).yes().covering(a[2]).exist() &&
			(a[0] == 0 || last(s.states[s.subject]).last == a[0])
	}},
	{`it has sent no request to {nodes} in this term`, func(s *scope, a args) bool {
		requests := s.sent.link(s.subject, 0, slices.Concat(leading, campaigns)...).term(last(s.states[s.subject]).term)
		return !requests.some(func(m *message) bool { return has(a[0], int64(m.To)) })
	}},
	{`(?:the acknowledgements|its latest replies) make a majority only with the ` +
		`non-voters? {nodes}`, func(s *scope, a args) bool {
		return s.votersAt(s.at).incoming&a[0] == 0
	}},
	{`{n} answered as a (\S+) in term {d}(?: while {n} led term {d})?`, func(s *scope, a args) bool {
		return s.ever(a[0], func(n state) bool { return n.role.String() == s.words[1] && n.term == a[2] }) &&
			(a[3] == 0 || s.led(a[3], a[4]))
	}},
	{`{n} received the .* answered after it had accepted entries of term {d}`, func(s *scope, a args) bool {
		return s.ever(a[0], func(n state) bool { return n.lastTerm == a[1] })
	}},
	{`{n} installed a snapshot from {n} at {t}(?: over older state)?`, func(s *scope, a args) bool {
		return s.arrived.link(a[1], a[0], wire.Snapshot).within(a[2], a[2]).exist()
	}},
	{`(?:before its restart|(?:It had |restored a snapshot when it )?restarted) at {t}(?:, its entry {d} was ` +
		`of term {d})?`, func(s *scope, a args) bool {
		return s.happened(sim.EventBoot, 0, a[0], a[0]) != nil && (a[1] == 0 || s.held(s.subject, a[1], a[2]))
	}},
	{`^at {t}, {n} lost (.*)`, func(s *scope, a args) bool {
		return s.happened(sim.EventCrash, a[1], a[0], a[0]) != nil && s.lost(a[1], s.words[2])
	}},
	{`a power failure had undone (.*)`, func(s *scope, _ args) bool {
		return s.lost(s.subject, s.words[0])
	}},
	{`(the restart lost nothing that it had written to its files|that also happens if the restart loses no write), so ` +
		`that state was never saved, has been cleared, or is not read back`, func(s *scope, _ args) bool {
		crash := last(s.happened(sim.EventCrash, s.subject, 0, s.at))
		return strings.HasPrefix(s.words[0], "that") || !slices.ContainsFunc(s.losses, func(p sim.PowerFailure) bool {
			return int64(p.Node) == s.subject && int64(p.At) == crash.at
		})
	}},
	{`client {d} (?:found no value for|read (\S+) from) (\S+) (?:again )?after client {d}(?:'s \w+(?: of (\S+))? was ` +
		`acknowledged| had read ([^\s,;]+)(?:, which is newer)?)`, func(s *scope, a args) bool {
		return s.readFollows(a)
	}},
	{`the last syncs took (.*), and the election timeout is {t}(?:\.\.{t})?`, func(s *scope, a args) bool {
		return near(a[1], s.timeouts[0]) && near(max(a[1], a[2]), s.timeouts[1]) &&
			!slices.ContainsFunc(strings.Split(s.words[0], ", "), func(part string) bool {
				took, node, _ := strings.Cut(part, " on ")
				return !slices.ContainsFunc(s.happened(sim.EventSync, valueOf(node), 0, s.to), func(e event) bool {
					return near(e.at-s.timeOf(e.cause), valueOf(took))
				})
			})
	}},
	{`{nodes} cannot win with an out-of-date log`, func(s *scope, a args) bool {
		return each(a[0], func(node int64) bool {
			own := s.stateAt(node, s.at-1)
			return !s.majority(those(s.connected(node, s.at-1), func(peer int64) bool {
				n := s.stateAt(peer, s.at-1)
				return n.lastTerm < own.lastTerm || n.lastTerm == own.lastTerm && n.last <= own.last
			}), s.at)
		})
	}},
	{`{n} had not won term {d}, in which it campaigned at {t}(?: and had the votes ` +
		`of {nodes})?`, func(s *scope, a args) bool {
		return has(s.terms(raftdef.Candidate, a[2], a[2])[a[1]], a[0]) &&
			!has(s.terms(raftdef.Leader, 0, s.to-precision)[a[1]], a[0]) && (a[3] == 0 || s.votes(a[0], a[1]) == a[3])
	}},
	{`its own copy would complete a majority`, func(s *scope, _ args) bool {
		return 2*(s.Result.Fields.Count+1) > s.Result.Fields.Limit
	}},
	{`it has synced its log only up to index {d}`, func(s *scope, a args) bool {
		return last(s.states[s.subject]).synced == a[0]
	}},
	{`has restarted(?: since(?: then)?)?|crashed and restarted between the two elections|either it has lost that ` +
		`entry, or its vote disregards it`, func(s *scope, _ args) bool {
		return s.restarted(s.subject)
	}},
	{`{n} had the correct entry before it crashed and read a different one from disk`, func(s *scope, a args) bool {
		return s.restarted(a[0]) && s.held(a[0], int64(s.Result.Fields.Index), int64(s.Result.Fields.EntryTerm))
	}},
	{`{n} has just received a reply to a request that it sent before restarting`, func(s *scope, a args) bool {
		reply, boot := last(s.arrived.link(0, a[0])), last(s.happened(sim.EventBoot, a[0], 0, s.to))
		return reply != nil && s.sent.link(a[0], int64(reply.From)).within(0, boot.at).exist()
	}},
	{`the vote from {n} is duplicated and counted twice`, func(s *scope, a args) bool {
		return len(s.arrived.link(a[0], s.subject, wire.VoteReply).yes().term(int64(s.Result.Fields.Term))) > 1
	}},
	{`both sent the candidate ID "(.*)"`, func(s *scope, _ args) bool {
		return size(filter(s.sent, func(m *message) bool {
			return m.Kind == wire.Vote &&
				m.CandidateID == s.words[0]
		}).senders()) > 1
	}},
	{`the second vote went to the known leader, which is harmless only if the append has not ` +
		`cleared the first`, func(s *scope, _ args) bool {
		return s.arrived.link(int64(s.Result.Fields.Other), s.subject, appends...).term(int64(s.Result.Fields.Term)).exist()
	}},
	{`a snapshot from {n} reached it(, which it answered)? after it had ` +
		`acknowledged that entry`, func(s *scope, a args) bool {
		later := s.arrived.link(a[0], s.subject, wire.Snapshot)
		if s.words[1] != "" {
			later = s.sent.link(s.subject, a[0], wire.SnapshotReply)
		}
		return later.exist() &&
			s.sent.link(s.subject, 0).within(0, last(later).at).yes().covering(int64(s.Result.Fields.Index)).exist()
	}},
	{`a snapshot from {n} had reached it|has received a snapshot from {n}`, func(s *scope, a args) bool {
		return s.arrived.link(a[0]+a[1], s.subject, wire.Snapshot).exist()
	}},
	{`which fits the earlier voters {nodes}(?:; since that change)?`, func(s *scope, a args) bool {
		return slices.ContainsFunc(s.voters, func(v voterSet) bool { return v.incoming == a[0] })
	}},
	{`a later leader had replaced its membership change at index {d}`, func(s *scope, a args) bool {
		carries := func(change bool) func(*message) bool {
			return func(m *message) bool { return m.Index < a[0] && m.Entries[a[0]-m.Index-1].Configuration == change }
		}
		return s.sent.link(s.subject, 0, wire.Append).covering(a[0]).some(carries(true)) &&
			s.arrived.link(0, s.subject, wire.Append).covering(a[0]).some(carries(false))
	}},
	{`{n} had sent TimeoutNow to {n}`, func(s *scope, a args) bool {
		return s.arrived.link(a[0], a[1], wire.TimeoutNow).exist()
	}},
	{`{n} answered as a leader in term {d}, before it had committed an entry of that term`, func(s *scope, a args) bool {
		return slices.ContainsFunc(s.happened(sim.EventAnswer, 0, 0, s.to), func(e event) bool {
			n := s.stateAt(a[0], s.timeOf(e.cause))
			return n.role == raftdef.Leader && n.term == a[1] && !s.held(a[0], n.commit, n.term)
		})
	}},
	{`{n} had caught up when it answered\. It had restarted at {t}, and its uncommitted entries from index {d} on ` +
		`were replaced afterwards`, func(s *scope, a args) bool {
		return s.sent.link(a[0], 0, replies...).within(a[1], s.to).yes().covering(a[2]).exist()
	}},
	{`the log has only {d} entries for it`, func(s *scope, a args) bool {
		return a[0] < int64(s.Result.Fields.Count)
	}},
	{`sessions had expired in between`, func(s *scope, _ args) bool {
		return s.sent.some(func(m *message) bool {
			return m.expires > int64(s.Result.Fields.OtherIndex) && m.expires < int64(s.Result.Fields.Index)
		})
	}},
	{`outside the fault model, the clock of {nodes} had [^;]*`, func(s *scope, a args) bool {
		return each(a[0], func(node int64) bool { return s.happened(sim.EventClock, node, 0, s.to) != nil })
	}},
	{`it had (?:started although|carried on although|sent that after) (?:(?:a|it could not) \w+ (?:of )?(\S+)(?: ` +
		`had failed)?)?`, func(s *scope, _ args) bool {
		return slices.ContainsFunc(s.faults, func(f fault.Fault) bool {
			return f.File != nil && strings.Contains(s.line, f.File.Path) && int64(f.Nodes[0]) == s.subject
		})
	}},
	{`it had sent that while its disk was returning errors`, func(s *scope, _ args) bool {
		return s.happened(sim.EventDisk, s.subject, 0, s.to) != nil
	}},
	{`it had crashed before a call of the persister returned`, func(s *scope, _ args) bool {
		return slices.ContainsFunc(s.losses, func(p sim.PowerFailure) bool { return int64(p.Node) == s.subject })
	}},
	{`even before the restart, it kept accepting a snapshot and rejecting the append ` +
		`after entry {d}`, func(s *scope, a args) bool {
		sent := s.sent.within(0, last(s.happened(sim.EventBoot, s.subject, 0, s.to)).at)
		return len(sent.link(s.subject, 0, wire.SnapshotReply).yes()) > 1 &&
			sent.link(s.subject, 0, wire.AppendReply).no().some(func(m *message) bool { return m.asked.Index == a[0] })
	}},
	{`at {t} it logged \x60[^\x60]*\x60(?: from \S+)?`, func(s *scope, a args) bool {
		return s.logged(0, a[0], a[0])
	}},
	{`the replies to .* for (\S+) are not linearizable`, func(s *scope, _ args) bool {
		return s.Result.Linearizability.Verdict != checker.VerdictLinearizable
	}},
}

// resigned reports whether a node has stopped leading at a time.
func (t *Trace) resigned(node, at int64) bool {
	return t.changes(node, func(was, is state) bool {
		return was.role == raftdef.Leader && is.role != raftdef.Leader && near(is.at, at)
	}) != nil
}

// readFollows reports whether the history has a read that began after another operation had returned.
func (s *scope) readFollows(a args) bool {
	shows := func(value, printed string) bool {
		start, cut := strings.CutSuffix(printed, "…")
		return value == printed || cut && strings.HasPrefix(value, start) || value == "" && printed == "nothing"
	}
	ops := filter(s.Result.History.Operations(), func(o checker.Operation) bool { return o.Key == s.words[2] })
	return slices.ContainsFunc(ops, func(read checker.Operation) bool {
		return int64(read.Client) == a[0] && shows(read.Result.Value, s.words[1]) &&
			slices.ContainsFunc(ops, func(o checker.Operation) bool {
				return int64(o.Client) == a[3] && !o.Unknown && o.Return < read.Call &&
					(s.words[5] == "" && shows(o.Value, s.words[4]) || s.words[5] != "" && shows(o.Result.Value, s.words[5]))
			})
	})
}
