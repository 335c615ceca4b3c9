package wire

import "fmt"

// Flaw keeps the position of an append as it was sent, if that position fits no log. [Dialect.Normalize] treats such
// numbers as absent, because they may be placeholders that the receiver ignores. A Flaw alone is therefore no failure.
type Flaw struct {
	Kind FlawKind
	// Previous and Term are the previous index and its term.
	Previous, Term int64
	// Entry is the index in the first entry that is not at its position, and Follows the index before that position.
	Entry, Follows int64
}

// FlawKind says what is wrong with a position. It is 0 if nothing is.
type FlawKind uint8

const (
	// BeforeStart is a previous index below that of the empty log.
	BeforeStart FlawKind = iota + 1
	// NoTerm is a previous entry whose term is 0 or negative.
	NoTerm
	// Gap is an entry whose index is beyond its position, and Overlap an entry whose index is before it.
	Gap
	Overlap
)

// String returns a phrase that follows "an append with".
func (f Flaw) String() string {
	switch f.Kind {
	case BeforeStart:
		return fmt.Sprintf("previous index %d", f.Previous)
	case NoTerm:
		return fmt.Sprintf("previous index %d and previous term %d", f.Previous, f.Term)
	case Gap, Overlap:
		return fmt.Sprintf("entry %d directly after index %d", f.Entry, f.Follows)
	}
	return ""
}

// flawOf inspects a message that has not been normalized.
func (d *Dialect) flawOf(m *Message) Flaw {
	if m.Kind != Append || !m.Has.All(HasIndex) || d.WholeLog || m.Index > maxNumber {
		return Flaw{}
	}
	f := Flaw{Previous: m.Index, Term: m.LogTerm}
	if m.Index < -d.Shift.Prev {
		f.Kind = BeforeStart
		return f
	}
	for i := range m.Entries {
		e, follows := &m.Entries[i], m.Index+int64(i)
		index, position := e.Index+d.Shift.Entry, follows+d.Shift.Prev+1
		if !e.Has.All(HasIndex) || index <= 0 || e.Index > maxNumber || index == position {
			continue
		}
		f.Kind, f.Entry, f.Follows = Gap, e.Index, follows
		if index < position {
			f.Kind = Overlap
		}
		return f
	}
	if m.Has.All(HasLogTerm) && m.LogTerm <= 0 && m.Index+d.Shift.Prev > d.Bootstrap {
		f.Kind = NoTerm
		return f
	}
	return Flaw{}
}
