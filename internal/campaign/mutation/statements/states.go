package statements

import (
	"slices"
	"strings"

	"raftsim/sim"
)

// stateStatements describe a node at the time of their section.
var stateStatements = []statement{
	{`^{n} (?:is|was) a (\S+) in term {d}`, func(s *scope, a args) bool {
		return s.is(a[0], func(n state) bool { return n.up && n.role.String() == s.words[1] && n.term == a[2] })
	}},
	{`^{n} is (down|paused|a voter and has not started)`, func(s *scope, a args) bool {
		return s.is(a[0], func(n state) bool { return !n.up || s.words[1] == "paused" && n.paused })
	}},
	{`last index {d} \(term {d}\), commit index {d}, applied index {d}(?:, compacted up ` +
		`to {d})?`, func(s *scope, a args) bool {
		return s.is(s.subject, func(n state) bool {
			return [5]int64{n.last, n.lastTerm, n.commit, n.applied, n.base} == [5]int64(a)
		})
	}},
	{`it has only its own|{nodes} voted for it\b`, func(s *scope, a args) bool {
		term := s.stateAt(s.subject, s.at-1).term
		voted := func(n state) bool { return n.at < s.at+precision && n.term == term && n.vote == s.subject }
		return those(everyNode, func(node int64) bool { return s.ever(node, voted) }) == a[0]|1<<s.subject
	}},
	{`(has no entry of that term, without which it cannot commit|has not committed|a majority to acknowledge) ` +
		`{entries}`, func(s *scope, a args) bool {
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
	{`catch up with {n}(?:, whose commit index is|: its commit index is ` +
		`{d} of) {d}`, func(s *scope, a args) bool {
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
}

// verdictStatements are the figures in the messages of the progress check, which describe the end of the run.
var verdictStatements = []statement{
	{`{n} leads term {d} and has committed {d} of {d} entries`, func(s *scope, a args) bool {
		n := s.stateAt(a[0], int64(s.Result.At))
		return n.term == a[1] && n.commit == a[2] && n.last == a[3]
	}},
	{`{n} has acknowledged {d} of the {d} entries of leader {n}`, func(s *scope, a args) bool {
		leader := s.stateAt(a[3], int64(s.Result.At))
		return leader.last == a[2] && !s.sent.link(a[0], a[3], replies...).term(leader.term).yes().covering(a[1]+1).exist()
	}},
	{`{n} has {d} entries, with commit index {d} and applied index {d}, and leader ` +
		`{n} has {d}`, func(s *scope, a args) bool {
		n, leader := s.stateAt(a[0], int64(s.Result.At)), s.stateAt(a[4], int64(s.Result.At))
		return n.last == a[1] && n.commit == a[2] && n.applied == a[3] && leader.last == a[5]
	}},
}

// lacksQuorum reports whether no voter is connected with a majority. Held messages and wiped disks count as well.
func (t *Trace) lacksQuorum(at int64) bool {
	v := t.votersAt(at)
	return each(v.incoming, func(node int64) bool {
		peers := t.connected(node, at)
		for _, f := range t.faults {
			for _, l := range f.Links {
				holds := f.Kind == "hold" && int64(f.Start.At) <= at && (f.Open() || int64(f.End.At) > at)
				if ends := int64(1<<l.From | 1<<l.To); holds && has(ends, node) {
					peers &^= ends &^ (1 << node)
				}
			}
		}
		return !t.majority(those(peers, func(peer int64) bool { return !t.stateAt(peer, at).replaced }), at)
	})
}
