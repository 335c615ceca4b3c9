package statements

import (
	"slices"
	"strings"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// stateStatements describe a node at the time of their section.
var stateStatements = []statement{
	{`^{n} (?:is|was) a (\S+) in term {d}`, func(s *scope, a args) bool {
		role := s.words[1]
		if role == "learner" && has(s.votersAt(s.at-1).learners|s.votersAt(s.at+precision).learners, a[0]) {
			role = raftdef.Follower.String()
		}
		return s.is(a[0], func(n state) bool { return n.up && n.role.String() == role && n.term == a[2] })
	}},
	{`^{n} is (down|paused|a voter and has not started)`, func(s *scope, a args) bool {
		boot := last(s.happened(sim.EventBoot, a[0], 0, s.at-precision))
		return (boot.id == 0 || s.cameUp(boot)) &&
			s.is(a[0], func(n state) bool { return !n.up || s.words[1] == "paused" && n.paused })
	}},
	{`^{n} has failed to start at {t}`, func(s *scope, a args) bool {
		return slices.ContainsFunc(s.happened(sim.EventBoot, a[0], a[1], a[1]), func(e event) bool { return !s.cameUp(e) })
	}},
	{`last index {d} \(term {d}\), commit index {d}, applied index {d}(?:, ` +
		`compacted up to {d})?`, func(s *scope, a args) bool {
		return s.is(s.subject, func(n state) bool {
			return [5]int64{n.last, n.lastTerm, n.commit, n.applied, n.base} == [5]int64(a)
		})
	}},
	{`it has only its own|{nodes} voted for it\b(, which is a majority)?`, func(s *scope, a args) bool {
		term := s.stateAt(s.subject, s.at-1).term
		voted := func(n state) bool { return n.at < s.at+precision && n.term == term && n.vote == s.subject }
		votes := those(everyNode, func(node int64) bool { return s.ever(node, voted) })
		return votes == a[0]|1<<s.subject && s.majority(votes, s.at) == (s.words[1] != "")
	}},
	{`(has no entry of that term, without which it cannot commit|has not committed|a majority to ` +
		`acknowledge) {entries}`, func(s *scope, a args) bool {
		return s.is(s.subject, func(n state) bool {
			return n.commit+1 == a[1] && n.last == max(a[1], a[2]) &&
				(n.lastTerm < n.term || !strings.Contains(s.words[0], "term"))
		})
	}},
	{`waits for a majority to acknowledge {entries}`, func(s *scope, a args) bool {
		return !s.acknowledged(s.subject, max(a[0], a[1]))
	}},
	{`has announced commit index {d}; a majority has acknowledged entry {d}`, func(s *scope, a args) bool {
		return s.is(s.subject, func(n state) bool { return n.commit == a[0] }) && s.acknowledged(s.subject, a[1])
	}},
	{`has yet to apply {entries}`, func(s *scope, a args) bool {
		return s.is(s.subject, func(n state) bool { return n.applied+1 == a[0] && n.commit == max(a[0], a[1]) })
	}},
	{`waits for {entries} from {n}`, func(s *scope, a args) bool {
		return s.is(s.subject, func(n state) bool { return n.last+1 == a[0] }) &&
			s.is(a[2], func(n state) bool { return n.last == max(a[0], a[1]) })
	}},
	{`waits to catch up with {n}(?:, whose commit index is|: its commit index ` +
		`is {d} of) {d}`, func(s *scope, a args) bool {
		return s.is(a[0], func(n state) bool { return n.commit == a[2] }) &&
			(s.words[1] == "" || s.is(s.subject, func(n state) bool { return n.commit == a[1] }))
	}},
	{`[;,] (?:cut off from|cannot send to) {nodes}`, func(s *scope, a args) bool {
		return s.is(s.subject, func(n state) bool { return n.reaches&a[0] == 0 })
	}},
	{`[;,] (?:cut off|cannot receive) from {nodes}`, func(s *scope, a args) bool {
		return each(a[0], func(node int64) bool {
			return s.is(node, func(n state) bool { return !has(n.reaches, s.subject) })
		})
	}},
	{`has sent no Raft message since {t}`, func(s *scope, a args) bool {
		return !s.sent.link(s.subject, 0).inside(a[0], s.at).exist()
	}},
	{`it last logged, at {t}: ([^;]*)`, func(s *scope, a args) bool {
		return slices.ContainsFunc(s.output, func(l logLine) bool {
			return l.node == s.subject && near(l.at, a[0]) && strings.Contains(l.text, s.words[1])
		})
	}},
	{`{n}'s \w+ call to {n} at {t} has not returned`, func(s *scope, a args) bool {
		return s.sent.link(a[0], a[1]).within(a[2], a[2]).some(func(m *message) bool {
			return !s.arrived.link(a[1], a[0], m.Kind+1).inside(a[2], s.at).exist()
		})
	}},
	{`{n} last answered a client at {t}, with .*`, func(s *scope, a args) bool {
		answers := filter(s.happened(sim.EventAnswer, 0, 0, s.at), func(e event) bool { return e.from == a[0] })
		return slices.ContainsFunc(answers, func(e event) bool { return near(e.at, a[1]) }) &&
			(near(last(answers).at, a[1]) || near(last(answers).at, s.at))
	}},
	{`from now on no node can reach a majority(?: \(at most {d} of {d} voters\))?`, func(s *scope, a args) bool {
		at := s.at + precision/1000
		return s.lacksQuorum(at) && (a[1] == 0 || size(s.votersAt(at).incoming) == a[1])
	}},
	{`waits for a majority of (pre-)?votes`, func(s *scope, _ args) bool {
		return s.is(s.subject, func(n state) bool { return n.role == raftdef.Candidate || n.role == raftdef.PreCandidate })
	}},
	{`waits for a leader`, func(s *scope, _ args) bool {
		term := s.stateAt(s.subject, s.at-1).term
		return each(everyNode, func(node int64) bool {
			return s.is(node, func(n state) bool { return !n.up || n.paused || n.role != raftdef.Leader || n.term < term })
		})
	}},
	{`its last entry conflicts with the log of {n}`, func(s *scope, a args) bool {
		own := s.stateAt(s.subject, s.at-1)
		return s.is(a[0], func(n state) bool { return n.last >= own.last && n.lastTerm != own.lastTerm })
	}},
	{`is running and does not report its Raft state|answered, and its role is unknown`, func(s *scope, _ args) bool {
		return !s.ever(max(s.subject, 1), func(n state) bool { return n.exact })
	}},
	{`{n} (?:answered, and )?is taken for a (\w+),? by (?:the logs|its log)`, func(s *scope, a args) bool {
		return s.ever(a[0], func(n state) bool { return !n.exact && n.role.String() == s.words[1] })
	}},
	{`{n}'s (?:clock runs|election timeout is|disk (?:is full|fails|returns|reports|will be|crashes|completes syncs|` +
		`takes|works))[^;]*`, func(s *scope, a args) bool {
		return slices.ContainsFunc(s.events, func(e event) bool {
			sets := e.kind == sim.EventClock || e.kind == sim.EventTimeouts || e.kind == sim.EventDisk
			return sets && e.node == a[0] && e.at <= s.at+precision
		}) || s.impaired(func(f fault.Fault) bool { return slices.Contains(f.Nodes, raftdef.NodeID(a[0])) })
	}},
	{`(some )?messages (held|dropped): ((?:to|from|and|n\d+|[ ,])*)`, func(s *scope, _ args) bool {
		return s.impaired(func(f fault.Fault) bool {
			var ends int64
			for _, l := range f.Links {
				if link := int64(1<<l.From | 1<<l.To); has(link, s.subject) {
					ends |= link
				}
			}
			return f.Selective == (s.words[0] != "") && (f.Kind == "hold") == (s.words[1] == "held") &&
				setIn(s.words[2])&^ends == 0
		})
	}},
	{`; a (?:thread stalls [^;]*|sync waits)`, func(s *scope, _ args) bool {
		return s.impaired(func(f fault.Fault) bool { return f.Stall != nil || f.Kind == fault.SyncStall })
	}},
}

// verdictStatements are the figures in the messages of the progress check, which describe the end of the run.
var verdictStatements = []statement{
	{`{n} leads term {d} and has committed {d} of {d} entries`, func(s *scope, a args) bool {
		n := s.stateAt(a[0], int64(s.Result.At))
		return n.term == a[1] && n.commit == a[2] && n.last == a[3]
	}},
	{`{n} is not seen to reach entry {d} of leader {n}`, func(s *scope, a args) bool {
		leader := s.stateAt(a[2], int64(s.Result.At))
		return leader.last == a[1] && !s.sent.link(a[0], a[2], replies...).term(leader.term).yes().covering(a[1]).exist()
	}},
	{`{n} has {d} entries, with commit index {d} and applied index {d}, and ` +
		`leader {n} has {d}`, func(s *scope, a args) bool {
		n, leader := s.stateAt(a[0], int64(s.Result.At)), s.stateAt(a[4], int64(s.Result.At))
		return n.last == a[1] && n.commit == a[2] && n.applied == a[3] && leader.last == a[5]
	}},
}

// lacksQuorum reports whether no voter is connected with a majority.
func (t *Trace) lacksQuorum(at int64) bool {
	v := t.votersAt(at)
	return each(v.incoming, func(node int64) bool { return !t.majority(t.partners(node, at), at) })
}

// partners is like connected, without the nodes whose messages are held or whose disks have been wiped.
func (t *Trace) partners(node, at int64) int64 {
	peers := t.connected(node, at)
	for _, f := range t.faults {
		for _, l := range f.Links {
			holds := f.Kind == "hold" && int64(f.Start.At) <= at && (f.Open() || int64(f.End.At) > at)
			if ends := int64(1<<l.From | 1<<l.To); holds && has(ends, node) {
				peers &^= ends &^ (1 << node)
			}
		}
	}
	return those(peers, func(peer int64) bool { return !t.stateAt(peer, at).replaced })
}
