package goprobe

// Lines is an inclusive range of lines. The place of a deletion is an empty range: Last is the line before it, and
// First the line after it.
type Lines struct{ First, Last int32 }

// Distance returns 0 if two ranges overlap or one surrounds the other, 1 if they are adjacent, and so on.
func (l Lines) Distance(other Lines) int32 { return max(0, l.First-other.Last, other.First-l.Last) }

// EditsOf returns the edits of a file that lie within one of its functions.
func (p *Program) EditsOf(f *Function) (edits []Lines) {
	for _, edit := range p.Files[f.File].Edits {
		if edit.Distance(f.Lines) == 0 {
			edits = append(edits, edit)
		}
	}
	return edits
}
