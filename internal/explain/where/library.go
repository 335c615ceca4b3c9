package where

import (
	"regexp"
	"slices"

	"raftsim/internal/linux/source"
)

// An application on a Raft library casts no vote and sends no append itself. If its own code has no part in such an
// act, the inquiry is repeated with the library's lines. The stack of a panic or a file operation always includes them.

var raftModule = regexp.MustCompile(`/(raft|dragonboat)(/v\d+)?$`)

// raftLibraries returns the dependencies of a program that implement Raft.
func raftLibraries(table *source.Table) []string {
	return slices.DeleteFunc(slices.Clone(table.Dependencies), func(m string) bool { return !raftModule.MatchString(m) })
}

// needsLibrary reports whether the facts can only be in a Raft library.
func (q *inquiry) needsLibrary() bool {
	if !q.hasLibrary || q.holding != nil {
		return false
	}
	// The application's store may be the cause of lost state.
	stores := q.about.recovers || slices.Contains(q.about.watched, logState)
	ran := q.passageWith(func(p *passage) bool { return len(p.Lines) > 0 }) != nil
	return len(q.acts) == 0 && !(ran && (q.about.application || stores))
}
