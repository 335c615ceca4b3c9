package capability

// Moves has the gap of each way in which a node can come back at a new address.
type Moves struct {
	// InPlace keeps the node's membership and data. ByRejoining removes it, and adds it with an empty disk.
	InPlace, ByRejoining Gap
	// ByItself is set if a node that moves in place announces its address itself, so no operator has to.
	ByItself bool
}

// Moves returns the ways in which the subject's nodes can change their addresses.
func (s Set) Moves() Moves {
	if gap := s.Operable(); gap.Open() {
		return Moves{InPlace: gap, ByRejoining: gap}
	}
	return s.Operator.Moves
}

// Any returns the zero Gap if one of the ways is possible.
func (m Moves) Any() Gap {
	if m.ByRejoining.Open() {
		return m.InPlace
	}
	return Gap{}
}
