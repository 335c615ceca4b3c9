package observe

import "raftsim/raft"

// Stranded reports whether a known bug of the subject's library keeps a node from ever catching up.
func (w *Watch) Stranded(id raft.NodeID) bool { return w.wireShows() && w.wire.witness.Stranded(id) }

// LibraryBug returns the known bug of the subject's Raft library that a finding is, with the evidence, or "".
func (w *Watch) LibraryBug(f *Finding) (id, evidence string) {
	if !w.wireShows() || f.Kind != Violated {
		return "", ""
	}
	fields := f.Fields
	if fields.Node == raft.None && len(f.Nodes) == 1 {
		fields.Node = f.Nodes[0]
	}
	return w.wire.witness.Match(f.Property, f.Code, &fields)
}
