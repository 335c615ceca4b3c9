package coverage

// Memory remembers recent states in at most two [Set]s. Old states are forgotten, so novelty stays measurable in a
// campaign of any length. The zero value is empty.
type Memory struct {
	// known, once it is full, becomes earlier, and those of earlier are forgotten.
	known, earlier Set
	forgetful      bool
}

// Add adds a state, and returns whether it is new.
func (m *Memory) Add(state uint64) bool {
	if m.known.Full() {
		m.known, m.earlier = Set{}, m.known
		m.forgetful = true
	}
	return !m.earlier.Has(state) && m.known.Add(state)
}

// Len returns the number of distinct states, saturating at the capacity.
func (m *Memory) Len() int {
	if m.forgetful {
		return m.earlier.Len()
	}
	return m.known.Len()
}

// Full reports whether the count has saturated.
func (m *Memory) Full() bool { return m.forgetful || m.known.Full() }
