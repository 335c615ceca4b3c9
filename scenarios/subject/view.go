package subject

import (
	"raftsim/checker"
	"raftsim/internal/model/inspect"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// View is the interface through which raftsim observes a running node.
type View interface {
	// News reports how much has changed since s and o were last updated. It is called once after every event on the
	// node.
	News(s *raftdef.Status, o *checker.Observation) News
	// Show updates s and o with the changes that News just reported. The caller does not modify them between calls.
	// Initially, only s.ID, o.Node and o.Boot are set.
	Show(news News, s *raftdef.Status, o *checker.Observation)
	// Shows returns the amount of state that the node exposes.
	Shows() Shown
	// Leader returns the known leader, or [raftdef.None]. ok is false if the node does not report it.
	Leader() (id raftdef.NodeID, ok bool)
	// Configuration returns the node's active configuration, or nil if it is not reported. The result is immutable.
	Configuration() *raftdef.Configuration
	// Incarnation returns the node's incarnation, or 0 if it is not reported.
	Incarnation() raftdef.Incarnation
	// Entries returns read-only log entries from lo through hi. It may stop early; call it again for the rest.
	Entries(lo, hi raftdef.Index) []raftdef.Entry
	// Store returns the store's hash, or 0 if it is not reported, and a function for its contents if they are
	// available.
	Store() (digest uint64, bytes func() []byte)
}

// News classifies how an event changed a node's observable state.
type News uint8

const (
	// Nothing is new.
	Nothing News = iota
	// Progress: only LastIndex, Changed, Suffix, DurableIndex, Commit and Applied may differ.
	Progress
	// Anything may differ.
	Anything
)

// Look returns the View of a process, or nil if it exposes no state.
func Look(p nodeenv.Process) View {
	if v, ok := p.(View); ok {
		return v
	}
	if core := inspect.CoreOf(p); core != nil {
		return newCoreView(p, core)
	}
	if o, ok := p.(Observer); ok {
		return newObserved(o)
	}
	return nil
}
