package recording

import (
	"cmp"
	"math"
	"slices"

	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
)

// wireLog follows one node's log through its messages.
//
// It does not assume Log Matching, which the node may break: an acknowledgement shows only the entries that the append
// has carried, and says nothing about those before them.
type wireLog struct {
	KnownLog
	// term is the highest term that the node has sent or been led in. Its messages of earlier terms are outdated.
	term int64
	// led is the highest term in which it has sent or received an append. Its vote requests up to that term are old.
	led int64
	// offered holds the latest appends with entries that have arrived, for replies that are not paired.
	offered []*wire.Message
}

const (
	maxSpans   = 64
	maxOffered = 256
	endOfLog   = raftdef.Index(math.MaxInt64)
)

// sent takes a message of the node. exact reports whether a vote request's last index can be trusted.
func (l *wireLog) sent(m *wire.Message, exact bool) {
	outdated, index := m.Term < l.term, raftdef.Index(m.Index)
	if m.Kind != wire.PreVote && m.Kind != wire.PreVoteReply { // these may name a future term
		l.term = max(l.term, m.Term)
	}
	switch {
	case m.Kind == wire.AppendReply:
		l.doubt()
		l.acknowledged(m)
	case outdated || !m.Has.All(wire.HasIndex):
	case m.Kind == wire.Append:
		l.put(Span{First: index, Last: index, Term: raftdef.Term(m.LogTerm)})
		l.putEntries(m, m.End(), false)
		l.led, l.Complete = m.Term, false // a leader appends without telling
	case (m.Kind == wire.Vote && m.Term > l.led || m.Kind == wire.PreVote) && exact:
		l.forget(index+1, endOfLog)
		l.put(Span{First: index, Last: index, Term: raftdef.Term(m.LogTerm)})
		l.Complete = true
	}
}

func (l *wireLog) delivered(m *wire.Message) {
	switch m.Kind {
	case wire.VoteReply:
		l.Complete = l.Complete && !m.OK // it may lead now
	case wire.Snapshot:
		l.doubt()
		l.forget(1, raftdef.Index(m.Index))
	case wire.Append:
		l.doubt()
		l.term, l.led = max(l.term, m.Term), max(l.led, m.Term)
		if len(m.Entries) > 0 && m.Has.All(wire.HasIndex) {
			l.offered = append(l.offered[max(0, len(l.offered)-maxOffered):], m)
		}
	}
}

func (l *wireLog) acknowledged(reply *wire.Message) {
	upTo := check.Acknowledged(reply)
	if reply.Request != nil {
		l.putEntries(reply.Request, upTo, true)
		return
	}
	l.offered = slices.DeleteFunc(l.offered, func(m *wire.Message) bool {
		if m.From != reply.To || m.Term != cmp.Or(reply.Term, l.term) {
			return false
		}
		l.putEntries(m, upTo, true)
		return m.End() <= upTo
	})
}

func (l *wireLog) putEntries(m *wire.Message, upTo int64, inferred bool) {
	for k, e := range m.Entries {
		if i := m.Index + 1 + int64(k); i <= upTo {
			l.put(Span{raftdef.Index(i), raftdef.Index(i), raftdef.Term(e.Term), inferred})
		}
	}
}

// put records one entry. If it replaces another, the entries after it become unknown.
func (l *wireLog) put(entry Span) {
	old := l.At(entry.First)
	if entry.First == 0 || entry.Term == 0 && old.Term != 0 {
		return
	}
	if old.Term != 0 && old.Term != entry.Term {
		l.forget(entry.First, endOfLog)
	}
	if entry.Term != 0 && !entry.Inferred { // the node's own word refutes inferences that cannot precede it
		l.Spans = slices.DeleteFunc(slices.Clone(l.Spans), func(s Span) bool {
			return s.Inferred && s.First < entry.First && s.Term > entry.Term
		})
	}
	l.forget(entry.First, entry.First)
	l.set(append(slices.Clone(l.Spans), entry))
}

// forget makes a range of entries unknown.
func (l *wireLog) forget(first, last raftdef.Index) {
	var spans []Span
	for _, s := range l.Spans {
		if s.First < first {
			spans = append(spans, Span{s.First, min(s.Last, first-1), s.Term, s.Inferred})
		}
		if s.Last > last {
			spans = append(spans, Span{max(s.First, last+1), s.Last, s.Term, s.Inferred})
		}
	}
	l.Spans = spans
}

// doubt makes every entry inferred, because the node has had an occasion to change its log.
func (l *wireLog) doubt() {
	spans := slices.Clone(l.Spans)
	for i := range spans {
		spans[i].Inferred = true
	}
	l.set(spans)
	l.Complete = false
}

// set sorts and joins spans. It never writes to the old slice, which earlier versions of the log share.
func (l *wireLog) set(spans []Span) {
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.First, b.First) })
	l.Spans = nil
	for _, s := range spans[max(0, len(spans)-maxSpans):] {
		k := len(l.Spans) - 1
		if k >= 0 && l.Spans[k].Last+1 == s.First && l.Spans[k].Term == s.Term && l.Spans[k].Inferred == s.Inferred {
			l.Spans[k].Last = s.Last
		} else {
			l.Spans = append(l.Spans, s)
		}
	}
}

// followLog passes a decoded message to the log of the node that has sent or received it.
func (r *Recorder) followLog(m *wire.Message, delivered bool) {
	if delivered {
		r.Nodes[m.To-1].wire.delivered(m)
		return
	}
	source, ok := r.run.World().Process(m.From).(wire.Source)
	exact := ok && source.WireTap() != nil && !source.WireTap().Dialect().LastIndexInexact
	r.Nodes[m.From-1].wire.sent(m, exact)
	if ok && source.WireTap() != nil {
		r.IndexShift = source.WireTap().Dialect().Shift.Prev
	}
}

// keepWireLog records the node's log after an event, if it has changed.
func (t *Track) keepWireLog(event int) {
	if !t.Now.Up || t.Now.Term == 0 { // its process has ended, and may have lost its term and any entry
		if t.wire.term != 0 {
			t.wire.doubt()
		}
		t.wire.term, t.wire.led = 0, 0
	}
	var was KnownLog
	if len(t.WireLogs) > 0 {
		was = t.WireLogs[len(t.WireLogs)-1]
	}
	if was.Complete != t.wire.Complete || !slices.Equal(was.Spans, t.wire.Spans) {
		t.wire.Event = event
		t.WireLogs = append(t.WireLogs, t.wire.KnownLog)
	}
}
