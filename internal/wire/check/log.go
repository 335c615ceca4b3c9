package check

import (
	"cmp"
	"slices"
)

// maxSpans bounds the terms that a log remembers.
const maxSpans = 64

// span states that the entries from lo through hi have one term. event is the latest event that extended it.
type span struct {
	term, lo, hi int64
	event        uint64
}

// upTo returns the part of s that ends at index, and whether there is one.
func (s span) upTo(index int64) (span, bool) {
	s.hi = min(s.hi, index)
	return s, s.lo <= s.hi
}

// log is the known part of one log. Terms never decrease along a log, so it has one span per term, the spans are
// sorted by both term and index, and two entries of a term imply all entries between them.
type log []span

func (l log) search(term int64) (int, bool) {
	return slices.BinarySearchFunc(l, term, func(s span, term int64) int { return cmp.Compare(s.term, term) })
}

func (l log) contains(s span) bool {
	i, found := l.search(s.term)
	return found && l[i].lo <= s.lo && s.hi <= l[i].hi
}

// add merges a span that does not clash with the log.
func (l *log) add(s span) {
	i, found := l.search(s.term)
	if found {
		old := (*l)[i]
		(*l)[i] = span{s.term, min(old.lo, s.lo), max(old.hi, s.hi), s.event}
		return
	}
	if *l = slices.Insert(*l, i, s); len(*l) > maxSpans {
		*l = slices.Delete(*l, 0, 1)
	}
}

// clash is a pair of entries that cannot be in one log: the entry at index of a span, and the entry at otherIndex of
// other. The two logs differ at the index from.
type clash struct {
	index, otherIndex, from int64
	other                   span
}

// clash finds an entry of the log that contradicts s.
func (l log) clash(s span) (clash, bool) {
	i, found := l.search(s.term)
	if i > 0 && l[i-1].hi >= s.lo {
		earlier := l[i-1]
		return clash{s.lo, max(s.lo, earlier.lo), s.lo, earlier}, true
	}
	if found {
		i++
	}
	if i < len(l) && l[i].lo <= s.hi {
		later := l[i]
		return clash{max(s.lo, later.lo), later.lo, later.lo, later}, true
	}
	return clash{}, false
}

// atOrBefore returns the last span that starts at or before index, or the zero span.
func (l log) atOrBefore(index int64) span {
	for _, s := range slices.Backward(l) {
		if s.lo <= index {
			return s
		}
	}
	return span{}
}

// termAt returns the term of an entry, or 0 if it is unknown.
func (l log) termAt(index int64) int64 {
	if s := l.atOrBefore(index); index <= s.hi {
		return s.term
	}
	return 0
}

// common returns the highest index, at most limit, up to which two logs are known to be equal. Logs that both have
// entries of a term are prefixes of that term's log up to the lower of their ends.
func (l log) common(other log, limit int64) int64 {
	for _, s := range slices.Backward(l) {
		if i, found := other.search(s.term); found {
			return min(s.hi, other[i].hi, limit)
		}
	}
	return 0
}
