package figure

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/raft/raftdef"
)

// Logs is some logs, aligned by index. The last row is the one that is wrong at Index.
type Logs struct {
	Index raftdef.Index
	Rows  []LogRow
}

// LogRow is a part of one node's log after the event with an ID.
type LogRow struct {
	Node  raftdef.NodeID
	Event uint64
	Label string
	Cells []Cell
}

// Cell is one index of a log.
type Cell struct {
	Index raftdef.Index
	// Term is 0 unless the entry is Shown or Inferred.
	Term     raftdef.Term
	Evidence Evidence
	// Wrong marks the entry that the failure is about, and others whose term differs from that in the first row.
	Wrong bool
}

// Evidence says how much the run shows of an entry.
type Evidence string

// The kinds of evidence. A node that lacks an entry may have another at its index, unless that is Absent.
const (
	Shown     Evidence = "shown"
	Inferred  Evidence = "inferred"
	Unknown   Evidence = "unknown"
	Absent    Evidence = "absent"
	Lacking   Evidence = "lacking"
	Compacted Evidence = "compacted"
)

// Has reports whether any cell has some evidence.
func (l *Logs) Has(e Evidence) bool {
	return slices.ContainsFunc(l.Rows, func(row LogRow) bool {
		return slices.ContainsFunc(row.Cells, func(c Cell) bool { return c.Evidence == e })
	})
}

// view selects the log of a node after an event.
type view struct {
	node  raftdef.NodeID
	event int
	label string
}

// comparison describes the figure of a failure about one entry.
type comparison struct {
	caption string
	index   func(scene) raftdef.Index
	// views returns the logs to draw, or nil if the run does not show them.
	views func(scene, raftdef.Index) []view
	// lacks is set if the failure proves that the last log does not have the entry of the first.
	lacks bool
}

func index(s scene) raftdef.Index      { return cmp.Or(s.Index, s.Last) }
func otherIndex(s scene) raftdef.Index { return s.OtherIndex }

var (
	lostEntry   = comparison{"{node} reports entry {index}, then contradicts that", index, scene.beforeAndAfter, true}
	staleVote   = comparison{"{node} votes for {peer}, whose log is behind its own", index, scene.voterAndCandidate, true}
	staleLeader = comparison{"{node} is elected without committed entry {index}", index, scene.committerAndWinner, true}
	otherCommit = comparison{"Two different entries at committed index {index}", index, scene.committerAndNode, false}
	otherEntry  = comparison{"Two different entries at index {index}", index, scene.peerAndNode, false}
	earlierTerm = comparison{
		"In term {term}, {node} commits entry {index} of term {entry_term} by counting its copies", index, scene.all, false,
	}
)

var comparisons = map[string]comparison{
	"log-matching/accepted-without-previous": {
		"{node} acknowledges index {index} without {peer}'s entry {other_index}", otherIndex, scene.peerAndNode, true,
	},
	"log-matching/prefixes-differ": {
		"The logs agree at index {index}, but not at {other_index}", otherIndex, scene.peerAndNode, false,
	},
	"refinement/previous-entry-unchecked": {
		"{node} accepts entries without the leader's entry {index}", index, scene.peerAndNode, false,
	},
	"durable-promises/ack-mismatch": {
		"{node} tells {peer} that their logs match up to index {index}", index, scene.peerAndNode, false,
	},
	"durable-promises/ack-lost": {
		"{node} reports entry {other_index}, and later lacks it", otherIndex, scene.beforeAndAfter, true,
	},
	"committed-entries/replaced": {
		"{node} leads without committed entry {other_index}", otherIndex, scene.committerAndNode, true,
	},
	"log-matching/sent-different-prefix": {
		"Two logs that share a later entry differ at index {index}", index, scene.dissenterAndNode, false,
	},
	"leader-completeness/vote-for-stale-log-after-restart": {
		"{node} votes for {peer}, which lacks an entry that {node} has acknowledged", index, scene.restartedVoter, true,
	},
	"leader-completeness/claimed-unreceived-entry": {
		"{node} claims an entry {last} of term {entry_term} that it never received", index, scene.all, false,
	},

	"log-matching/entries-differ":            otherEntry,
	"state-machine-safety/applied-different": otherEntry,
	"refinement/wrong-entry-stored":          otherEntry,

	"state-machine-safety/applied-wrong-entry": otherCommit,
	"committed-entries/conflicting-commit":     otherCommit,
	"committed-entries/command-replaced":       otherCommit,

	"committed-entries/earlier-term":    earlierTerm,
	"refinement/commit-of-earlier-term": earlierTerm,

	"durable-promises/entry-forgotten":   lostEntry,
	"durable-promises/entry-deleted":     lostEntry,
	"durable-promises/ack-dropped":       lostEntry,
	"committed-entries/lost-in-restart":  lostEntry,
	"committed-entries/dropped":          lostEntry,
	"leader-append-only/overwrote-entry": lostEntry,
	"leader-append-only/deleted-entry":   lostEntry,
	"refinement/leader-loses-entry":      lostEntry,
	"refinement/matching-entry-dropped":  lostEntry,

	"leader-completeness/vote-for-stale-log":        staleVote,
	"leader-completeness/vote-without-log-position": staleVote,
	"refinement/vote-for-stale-log":                 staleVote,

	"leader-completeness/missing-entry":          staleLeader,
	"leader-completeness/elected-with-short-log": staleLeader,
	"leader-completeness/elected-without-entry":  staleLeader,
}

// now returns a node's log at the failure.
func (s scene) now(id raftdef.NodeID) view {
	state := s.track(id).At(s.at)
	if !state.Up {
		return view{id, s.at, "down"}
	}
	return view{id, s.at, fmt.Sprintf("%v, term %d", state.Role, state.Term)}
}

// peerAndNode compares the node with the peer that the failure names, or else with its leader.
func (s scene) peerAndNode(raftdef.Index) []view {
	peer := cmp.Or(s.Peer, s.track(s.Node).At(s.at).Leader)
	if peer == raftdef.None || peer == s.Node {
		return nil
	}
	t := s.track(peer)
	// A leader may have been deposed, and changed its log, while its append was in flight.
	for k, until := t.Index(s.at), s.at; k >= 0; k-- {
		if state := &t.States[k]; state.Up && state.Role == raftdef.Leader && state.Term == s.Term {
			return []view{{peer, until, fmt.Sprintf("leader, term %d", s.Term)}, s.now(s.Node)}
		}
		until = t.States[k].Event - 1
	}
	return []view{s.now(peer), s.now(s.Node)}
}

func (s scene) dissenterAndNode(i raftdef.Index) []view {
	for k := range s.run.Nodes {
		t := &s.run.Nodes[k]
		if t.ID != s.Node && t.KnownLog(s.at).At(i).Term == s.OtherEntryTerm {
			return []view{s.now(t.ID), s.now(s.Node)}
		}
	}
	return nil
}

// beforeAndAfter compares the node's log with its log at the message that the failure cites, or else with the latest
// one that had the entry.
func (s scene) beforeAndAfter(i raftdef.Index) []view {
	t, before := s.track(s.Node), -1
	if len(s.Events) > 0 {
		before = s.run.Place(s.Events[0])
	}
	for k := t.Index(s.at) - 1; k >= 0 && before < 0 && !t.Now.Decoded; k-- {
		if state := &t.States[k]; state.Up && state.LastIndex >= i {
			before = state.Event
		}
	}
	switch {
	case before < 0:
		return nil
	case s.lastCrash(s.Node) >= before:
		return []view{{s.Node, before, "before the restart"}, {s.Node, s.at, "after the restart"}}
	}
	when := func(event int) view { return view{s.Node, event, "at " + clock(s.run.Events[event].At)} }
	return []view{when(before), when(s.at)}
}

// lastCrash returns the event of a node's latest crash, or -1.
func (s scene) lastCrash(id raftdef.NodeID) int {
	t := s.track(id)
	for k := t.Index(s.at); k > 0; k-- {
		if !t.States[k].Up && t.States[k-1].Up {
			return t.States[k].Event
		}
	}
	return -1
}

// candidate returns the log with which a node has campaigned in the failure's term.
func (s scene) candidate(id raftdef.NodeID) view {
	if event := s.campaign(id, s.Term); event >= 0 {
		return view{id, event, fmt.Sprintf("candidate, term %d", s.Term)}
	}
	return s.now(id)
}

func (s scene) voterAndCandidate(raftdef.Index) []view {
	return []view{{s.Node, s.at, "voter"}, s.candidate(s.Peer)}
}

func (s scene) restartedVoter(raftdef.Index) []view {
	if crash := s.lastCrash(s.Node); crash >= 0 {
		return []view{{s.Node, crash, "before the restart"}, s.candidate(s.Peer)}
	}
	return nil
}

func (s scene) committerAndWinner(i raftdef.Index) []view {
	return s.committerAnd(i, s.candidate(s.Node))
}

func (s scene) committerAndNode(i raftdef.Index) []view { return s.committerAnd(i, s.now(s.Node)) }

// committerAnd compares a log with that of the first node to commit an index.
func (s scene) committerAnd(i raftdef.Index, other view) (views []view) {
	first := s.at
	for n := range s.run.Nodes {
		t := &s.run.Nodes[n]
		k := slices.IndexFunc(t.States, func(state recording.State) bool { return state.Commit >= i })
		if k >= 0 && t.States[k].Event < first {
			first = t.States[k].Event
			views = []view{{t.ID, first, fmt.Sprintf("commits in term %d", t.States[k].Term)}, other}
		}
	}
	return views
}

// all returns the node's log after those of some others. The highest terms at the index come first.
func (s scene) all(i raftdef.Index) (views []view) {
	for k := range s.run.Nodes {
		if t := &s.run.Nodes[k]; t.ID != s.Node && t.Index(s.at) >= 0 {
			views = append(views, s.now(t.ID))
		}
	}
	term := func(v view) raftdef.Term { return s.track(v.node).KnownLog(v.event).At(i).Term }
	slices.SortStableFunc(views, func(a, b view) int { return cmp.Compare(term(b), term(a)) })
	return append(views[:min(len(views), maxRows-1)], s.now(s.Node))
}

// A figure has maxColumns indexes, of which at most maxAfter follow the entry that it is about.
const maxColumns, maxAfter = 12, 9

func (s scene) logs(c comparison) *Figure {
	at := c.index(s)
	views := c.views(s, at)
	if views == nil || at == 0 {
		return nil
	}
	last := at
	for _, v := range views {
		last = max(last, min(s.track(v.node).KnownLog(v.event).Last(), at+maxAfter))
	}
	first := max(last, maxColumns) - maxColumns + 1
	l := &Logs{Index: at}
	for _, v := range views {
		row, log := LogRow{Node: v.node, Event: s.run.Events[v.event].ID, Label: v.label}, s.track(v.node).KnownLog(v.event)
		for i := first; i <= last; i++ {
			row.Cells = append(row.Cells, cellOf(log, i))
		}
		l.Rows = append(l.Rows, row)
	}
	right, wrong := l.Rows[0].Cells, l.Rows[len(l.Rows)-1].Cells
	accused := views[len(views)-1]
	// A vote request shows the end of a log. That rules out an earlier entry only if the log's terms never fall, so
	// the end is marked instead.
	log := s.track(accused.node).KnownLog(accused.event)
	byItsEnd := c.lacks && log.Complete && wrong[at-first].Evidence == Unknown
	if c.lacks && !log.Complete {
		markLacking(wrong[at-first:], right[at-first].Term)
	}
	for k := range wrong {
		differs := len(views) == 2 && wrong[k].Term != 0 && right[k].Term != 0 && wrong[k].Term != right[k].Term
		wrong[k].Wrong = differs || wrong[k].Index == at || byItsEnd && wrong[k].Index == log.Last()
	}
	return &Figure{Caption: s.Prose(c.caption), Logs: l}
}

// markLacking records that the first cell is not the entry of a term. If that refutes an inference, the later
// inferences fall with it.
func markLacking(cells []Cell, term raftdef.Term) {
	if cells[0].Evidence == Inferred && cells[0].Term == term {
		for k, c := range cells {
			if c.Evidence == Inferred {
				cells[k] = Cell{Index: c.Index, Evidence: Unknown}
			}
		}
	}
	if cells[0].Evidence == Unknown {
		cells[0].Evidence = Lacking
	}
}

func cellOf(log recording.KnownLog, i raftdef.Index) Cell {
	span := log.At(i)
	c := Cell{Index: i, Term: span.Term, Evidence: Shown}
	switch {
	case i <= log.Base:
		c.Evidence = Compacted
	case i > log.Last() && log.Complete:
		c.Evidence = Absent
	case span.Term == 0:
		c.Evidence = Unknown
	case span.Inferred:
		c.Evidence = Inferred
	}
	return c
}
