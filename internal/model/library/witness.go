package library

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// Witness keeps the facts of one run that tell a library's bugs from an application's. It needs replies that are paired
// with their requests. A nil *Witness ignores all calls.
type Witness struct {
	library *Library
	// nodes is indexed by ID. now counts the messages, and so orders them.
	nodes       []node
	now         uint64
	lateCommits []lateCommit
	// compactor is the node that raftsim has configured to compact its log before the others, or raftdef.None.
	compactor raftdef.NodeID
	// logsCompactions is set once a node's output has shown a compaction.
	logsCompactions bool
}

// CompactsEarly records that a node is configured to compact its log before the others. w may be nil.
func (w *Witness) CompactsEarly(id raftdef.NodeID) {
	if w != nil {
		w.compactor = id
	}
}

// Stranded reports whether a node is the one that compacts early, and keeps rejecting the leader's whole log. The
// leader can back up no further, so waiting cannot help. w may be nil.
func (w *Witness) Stranded(id raftdef.NodeID) bool {
	return w != nil && id != raftdef.None && id == w.compactor && w.node(id).rejectedFirst >= repeated
}

// lateCommit is a commit index that a node announced in a term after it had entries of a later one. before is the
// highest index that it had announced until then.
type lateCommit struct {
	node                       raftdef.NodeID
	term, later, before, index int64
}

type node struct {
	// acknowledged is the last entry that it accepted in an append, and acknowledgedIn the term of that append.
	acknowledged, acknowledgedIn int64
	// reach bounds the end of a log that holds only what the node was sent or has created as a leader. Its last entry
	// has at most the term reachTerm.
	reach, reachTerm int64
	// votes lists the votes that it has granted, and interrupted the requests that a crash left unanswered.
	votes, interrupted []vote
	// olderAtExit is the value of older when its process last ended after it had exchanged messages.
	olderAtExit snapshot
	// refused is the last snapshot after which it has rejected an append in any boot, unless it has accepted one since.
	refused snapshot
	// dropped is the highest entry that a correct log store may lack: the library has logged its compaction, or a
	// snapshot has taken its place. committed is the highest acknowledged entry that the node knows to be committed.
	dropped, committed int64
	// storeFailed is set from a rejection that a correct log store does not cause, until the node accepts entries.
	// writeFailed is set too if the append continued the node's log, so that no unlogged compaction can explain it.
	storeFailed, writeFailed bool
	// replicated is when it last acknowledged entries, or had them acknowledged.
	replicated    uint64
	configuration configuration
	boot
}

// boot holds the facts since a node's latest start.
type boot struct {
	terms map[int64]*term
	// latest is the highest term in which it has sent or received entries, and campaign that of its last vote request.
	latest, campaign int64
	// unanswered lists the vote requests that it is handling. polled is when it last sent a pre-vote request.
	unanswered []vote
	polled     uint64
	// snapshot is the last one that it has installed, unless it has accepted an append since. older is the last one that
	// ended before an entry that it had acknowledged.
	snapshot, older snapshot
	// newest is the highest snapshot that it has installed, sent or logged, and shown the highest log end it has named.
	newest, shown int64
	// rejectedFirst counts its rejections of appends that begin at index 1, since it last accepted one.
	rejectedFirst int
	// unopened counts the snapshots before newest that it has since failed to open.
	unopened int
	// transfers counts the requests to transfer its leadership. blockedWrites counts the consecutive writes that it has
	// refused because of a transfer, without sending TimeoutNow.
	transfers, blockedWrites int
	// vetoes covers the time since the latest election.
	vetoes vetoes
	// candidate is set from its request for votes until a leader's append or heartbeat, and end is the end of its log in
	// that request. misled is set if a snapshot came in between, or if it has logged that it has a leader. refusals
	// then counts the eligible rivals that it rejects.
	candidate, misled bool
	end               [2]int64
	refusals          int
	// refusedPreVote is set if the last of those rejections was of a pre-vote, for which no store is read.
	refusedPreVote bool
}

type vote struct {
	term      int64
	candidate raftdef.NodeID
}

// term is a node's part in a term.
type term struct {
	// entering lasts from the first sign of the term until the node's first message in it, and heartbeats from the
	// arrival of the first heartbeat until it has accepted the last.
	entering, heartbeats interval
	// rejected is set once it has rejected an append of the term while it was in that term.
	led, rejected bool
	// afterLeading is set if the node had already led the term of its campaign when the first heartbeat arrived.
	afterLeading bool
	commit       int64
}

// interval is empty if from is 0, and has not ended if to is 0.
type interval struct{ from, to uint64 }

func (a interval) overlaps(b interval) bool {
	return a.from > 0 && b.from > 0 && (a.to == 0 || b.from < a.to) && (b.to == 0 || a.from < b.to)
}

type snapshot struct {
	// acknowledged is the node's last acknowledged entry before it. matches is set if that log had its last entry.
	index, term, acknowledged int64
	matches                   bool
	// rejections counts the rejected appends that follow index, and last is the node's last index in the latest.
	rejections int
	last       int64
	// mismatch is [wire.Message].Mismatch of that rejection, and newer the newest snapshot that the node had before.
	mismatch bool
	newer    int64
	// fellTo is the latest end of its log before index that the node has named since, or 0.
	fellTo int64
	// verb says how far the node is known to have got with an older snapshot.
	verb string
}

// keptOldLog reports whether the latest rejection shows a log that conflicts with the snapshot and reaches its index.
func (s snapshot) keptOldLog() bool {
	return !s.matches && (s.last > s.index || s.last == s.index && s.mismatch)
}

// NewWitness returns a witness for a run of a number of nodes, or nil if the library is nil or has no known bugs.
func (l *Library) NewWitness(nodes int) *Witness {
	if l == nil || len(l.bugs) == 0 {
		return nil
	}
	return &Witness{library: l, nodes: make([]node, nodes+1)}
}

// Match returns the ID of the known bug that a failure is, with the evidence. That takes messages that rule out the
// application and, for most bugs, the version that was examined. With less, the ID is "", and the text names the bug
// that the failure resembles, if there is one.
func (w *Witness) Match(check, code string, f *failure.Fields) (id, text string) {
	b, text, proven := w.match(check, code, f)
	if proven {
		return b.ID, text
	}
	return "", text
}

// match returns the bug that a failure is proven to be, or else the first that it resembles, or nil.
func (w *Witness) match(check, code string, f *failure.Fields) (bug *Bug, text string, proven bool) {
	if w == nil || f.RaftGroup != "" {
		return nil, "", false
	}
	for i := range w.library.bugs {
		b := &w.library.bugs[i]
		evidence, proven := b.shows(w, check+"/"+code, f)
		var doubt string
		switch {
		case evidence == "":
			continue
		case !proven:
			doubt = "a bug in the application's stores would look the same"
		case b.anyRelease:
			return b, evidence, true
		case w.library.Version == "":
			doubt = "the program's version is unknown"
		case w.library.String() != b.Release:
			doubt = "the program has " + w.library.Version
		default:
			return b, evidence, true
		}
		bug = cmp.Or(bug, b)
		text = cmp.Or(text, fmt.Sprintf("this resembles a known bug of %s, but %s: %s; see %s in raftsim's source",
			b.Release, doubt, evidence, b.Link()))
	}
	return bug, text, false
}

// node returns an empty record for an ID that is not a node's.
func (w *Witness) node(id raftdef.NodeID) *node {
	if id == raftdef.None || int(id) >= len(w.nodes) {
		return &node{}
	}
	return &w.nodes[id]
}

func (w *Witness) ids() (ids []raftdef.NodeID) {
	for id := 1; id < len(w.nodes); id++ {
		ids = append(ids, raftdef.NodeID(id))
	}
	return ids
}

func (n *node) term(number int64) *term {
	if n.terms == nil {
		n.terms = map[int64]*term{}
	}
	if n.terms[number] == nil {
		n.terms[number] = &term{}
	}
	return n.terms[number]
}

// Restarted records that a node's process has ended.
func (w *Witness) Restarted(id raftdef.NodeID) {
	if w != nil {
		n := w.node(id)
		if n.terms != nil { // one exit may be reported more than once
			n.olderAtExit = n.older
		}
		n.interrupted, n.boot = append(n.interrupted, n.unanswered...), boot{}
	}
}

// Delivered records the arrival of a message.
func (w *Witness) Delivered(m *wire.Message) {
	if w == nil || m.Kind == wire.PreVote {
		return
	}
	w.now++
	n := w.node(m.To)
	t := n.term(m.Term)
	if m.Kind != wire.PreVoteReply || !m.OK {
		t.entering.from = cmp.Or(t.entering.from, w.now)
	}
	switch m.Kind {
	case wire.Vote:
		n.unanswered = append(n.unanswered, vote{m.Term, m.From})
	case wire.Heartbeat:
		if t.heartbeats.from == 0 {
			t.heartbeats.from, t.afterLeading = w.now, n.term(n.campaign).led
		}
	case wire.Append:
		n.latest = max(n.latest, m.Term)
	case wire.Snapshot:
		n.latest, n.misled = max(n.latest, m.Term), n.candidate
		n.noteOlder(m, "received")
	}
}

// noteOlder records a snapshot that ends before the entries which the node holds.
func (n *node) noteOlder(m *wire.Message, verb string) {
	if held := max(n.acknowledged, n.newest); m.Index < held {
		n.older = snapshot{index: m.Index, acknowledged: held, newer: n.newest, verb: verb}
	}
}

// Sent records a message that a node has written.
func (w *Witness) Sent(m *wire.Message) {
	if w == nil {
		return
	}
	w.now++
	n := w.node(m.From)
	if m.Kind == wire.Vote || m.Kind == wire.PreVote {
		n.candidate, n.end = true, [2]int64{m.LogTerm, m.Index}
	}
	n.shown = max(n.shown, n.end[1], m.LastIndex)
	n.noteLogEnd(m)
	if m.Kind == wire.Snapshot {
		n.newest = max(n.newest, m.Index)
	}
	if m.Kind == wire.PreVote {
		n.polled = w.now
		return
	}
	if m.Request != nil {
		n.replied(m, w.now)
		w.noteExchange(m)
	}
	if m.Kind == wire.TimeoutNow {
		n.blockedWrites = 0
	}
	if m.Kind == wire.PreVoteReply {
		return
	}
	t := n.term(m.Term)
	if t.entering.to == 0 { // a node's own election begins after its pre-votes, if it asks for any
		t.entering = interval{cmp.Or(t.entering.from, n.polled, 1), w.now}
	}
	switch {
	case m.Kind == wire.Vote:
		n.campaign, n.votes = m.Term, append(n.votes, vote{m.Term, m.From})
	case !m.Kind.FromLeader():
	case n.latest <= m.Term:
		if !t.led {
			for i := range w.nodes {
				w.nodes[i].vetoes = vetoes{}
			}
		}
		n.configuration.adopt(m)
		n.committed = max(n.committed, m.Commit)
		n.latest, t.led, t.commit = m.Term, true, max(t.commit, m.Commit)
		n.reach, n.reachTerm = math.MaxInt64, m.Term // a leader may hold entries that it never sends
		n.candidate, n.misled, n.refusals = false, false, 0
	case t.led && m.Commit > t.commit:
		w.lateCommits = append(w.lateCommits, lateCommit{m.From, m.Term, n.latest, t.commit, m.Commit})
		t.commit = m.Commit
	}
}

// noteExchange records the facts of a reply that concern both nodes.
func (w *Witness) noteExchange(m *wire.Message) {
	switch q := m.Request; {
	case q.Kind == wire.Vote || q.Kind == wire.PreVote:
		w.noteVeto(m)
	case m.OK:
		w.node(m.From).configuration.adopt(q)
		if len(q.Entries) > 0 {
			w.node(m.From).replicated, w.node(m.To).replicated = w.now, w.now
		}
	}
}

// noteLogEnd records a message by which the node names a last index before the snapshot that it has installed.
func (n *node) noteLogEnd(m *wire.Message) {
	last := m.LastIndex
	if m.Kind == wire.Vote || m.Kind == wire.PreVote {
		last = m.Index
	}
	if 0 < last && last < n.snapshot.index {
		n.snapshot.fellTo = last
	}
}

// replied records the outcome of a request to the node.
func (n *node) replied(m *wire.Message, now uint64) {
	q := m.Request
	current := m.Term <= q.Term
	if current && (q.Kind == wire.Append || q.Kind == wire.Heartbeat) {
		n.candidate, n.misled, n.refusals = false, false, 0
	}
	switch q.Kind {
	case wire.Vote, wire.PreVote:
		request := vote{q.Term, q.From}
		n.unanswered = slices.DeleteFunc(n.unanswered, func(v vote) bool { return v == request })
		if m.OK && q.Kind == wire.Vote {
			n.votes = append(n.votes, request)
		}
		if n.misled && !m.OK && current && slices.Compare([]int64{q.LogTerm, q.Index}, n.end[:]) >= 0 {
			n.refusals++
			n.refusedPreVote = q.Kind == wire.PreVote
		}
	case wire.Heartbeat:
		if t := n.term(q.Term); m.OK || t.heartbeats.to == 0 {
			t.heartbeats.to = now
		}
	case wire.Snapshot:
		if m.OK {
			n.noteOlder(q, "installed") // snapshots that arrive together are installed in any order
			n.newest, n.unopened = max(n.newest, q.Index), 0
		}
		if m.OK && q.Index != n.snapshot.index {
			matches := n.acknowledged >= q.Index && n.acknowledgedIn >= q.LogTerm || n.committed >= q.Index
			if !matches {
				n.dropped = max(n.dropped, q.Index)
			}
			n.snapshot = snapshot{index: q.Index, term: q.LogTerm, matches: matches}
		}
	case wire.Append:
		n.appended(m, current)
		if current && !m.OK {
			n.term(q.Term).rejected = true
			n.storeFailed = n.storeFailed || n.shouldAccept(m)
			n.writeFailed = n.writeFailed || !m.Mismatch && q.Index >= m.LastIndex
		}
	}
}

// shouldAccept reports whether a rejected append needs only entries that a correct log store holds.
func (n *node) shouldAccept(m *wire.Message) bool {
	q := m.Request
	if !m.Mismatch { // it has found the previous entry, and failed to read or write a later one
		return q.Index >= min(n.dropped, m.LastIndex)
	}
	held := q.Index <= n.committed || q.Term == n.acknowledgedIn && q.Index <= n.acknowledged
	return q.Index > n.dropped && held
}

func (n *node) appended(m *wire.Message, current bool) {
	switch q := m.Request; {
	case m.OK:
		if q.Term > n.acknowledgedIn || q.End() > n.acknowledged {
			n.acknowledged, n.acknowledgedIn = q.End(), q.Term
		}
		n.snapshot, n.refused, n.rejectedFirst = snapshot{}, snapshot{}, 0
		n.storeFailed = n.storeFailed && len(q.Entries) == 0
		n.writeFailed = n.writeFailed && n.storeFailed
		n.unopened, n.committed = 0, max(n.committed, min(q.Commit, q.End()))
		n.reach = max(n.reach, q.End())
		if last := len(q.Entries) - 1; last >= 0 && q.Entries[last].Term > n.reachTerm { // it replaces any older suffix
			n.reach, n.reachTerm = q.End(), q.Entries[last].Term
		}
	case !current:
	case q.Index == 0 && 0 < m.LastIndex && m.LastIndex <= max(n.acknowledged, n.reach):
		n.rejectedFirst++
	case q.Index > 0 && q.Index == n.snapshot.index:
		n.snapshot.rejections++
		n.snapshot.last, n.snapshot.mismatch = m.LastIndex, m.Mismatch
		n.refused = n.snapshot
	}
}
