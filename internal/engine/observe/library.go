package observe

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/library"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// Remarked implements [wire.RemarkObserver].
func (ww *wireWatch) Remarked(r wire.Remark) { library.Note(ww.witness, r) }

// Stranded reports whether a known bug of the subject's library keeps a node from ever catching up.
func (w *Watch) Stranded(id raftdef.NodeID) bool { return w.wireShows() && w.wire.witness.Stranded(id) }

// LibraryBug returns the known bug of the subject's Raft library that a finding is, with the evidence, or "".
func (w *Watch) LibraryBug(f *Finding) (id, evidence string) {
	if !w.wireShows() || f.Kind != Violated {
		return "", ""
	}
	return w.wire.witness.Match(f.Property, f.Code, fieldsWithNode(f))
}

// LibraryEffect returns the effect of a new finding. ok is false unless it is or resembles a known bug of the library.
func LibraryEffect(w *Watch, f *Finding) (e library.Effect, ok bool) {
	if !w.wireShows() || f.Kind != Violated {
		return library.Effect{}, false
	}
	return library.EffectOf(w.wire.witness, f.Property, f.Code, fieldsWithNode(f))
}

func fieldsWithNode(f *Finding) *failure.Fields {
	fields := f.Fields
	if fields.Node == raftdef.None && len(f.Nodes) == 1 {
		fields.Node = f.Nodes[0]
	}
	return &fields
}
