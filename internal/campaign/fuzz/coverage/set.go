package coverage

// Set is a set of abstract states that does not grow beyond its bound. The zero value is empty.
type Set struct {
	table []uint64
	count int
}

// MostStates is the maximum number of 8-byte slots in a set. At most three quarters are used.
const MostStates = 1 << 22

// Add adds a state and reports whether it is new. A full set always returns false.
func (s *Set) Add(state uint64) bool {
	v := max(state, 1) // 0 is an empty place
	if s.table == nil {
		s.table = make([]uint64, 1<<12)
	}
	if s.count*4 >= len(s.table)*3 {
		if len(s.table) >= MostStates {
			return false
		}
		old := s.table
		s.table, s.count = make([]uint64, 2*len(old)), 0
		for _, v := range old {
			if v != 0 {
				s.Add(v)
			}
		}
	}
	for i := v; ; i++ {
		switch at := &s.table[i%uint64(len(s.table))]; *at {
		case v:
			return false
		case 0:
			*at = v
			s.count++
			return true
		}
	}
}

// Has reports whether the set contains a state.
func (s *Set) Has(state uint64) bool {
	if s.table == nil {
		return false
	}
	v := max(state, 1)
	for i := v; ; i++ {
		switch s.table[i%uint64(len(s.table))] {
		case v:
			return true
		case 0:
			return false
		}
	}
}

// Len returns the number of states.
func (s *Set) Len() int { return s.count }

// Full reports whether the set has reached its capacity.
func (s *Set) Full() bool { return len(s.table) >= MostStates && s.count*4 >= len(s.table)*3 }
