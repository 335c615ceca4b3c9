package where

import "slices"

// An application on a Raft library casts no vote and sends no append itself. If its own code has no part in such an
// act, the inquiry is repeated with the library's lines. The stack of a panic or a file operation always includes them.

// needsLibrary reports whether the facts can only be in a Raft library.
func (q *inquiry) needsLibrary() bool {
	if !q.hasLibrary || q.holding != nil {
		return false
	}
	// The application's store may be the cause of lost state.
	stores := q.about.recovers || slices.Contains(q.about.watched, logState)
	ran := q.passageWith(func(p *passage) bool { return len(p.Lines) > 0 }) != nil
	// An application that sends one of Raft's messages only transports it.
	acted := slices.ContainsFunc(q.acts, func(f fact) bool { return !f.message })
	return !acted && !(ran && (q.about.application || stores))
}
