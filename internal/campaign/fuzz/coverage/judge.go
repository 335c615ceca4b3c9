package coverage

// Judge selects the runs worth mutating, about one in twenty, by the new abstract states that they reach. The zero
// value is ready to use.
type Judge struct {
	memory Memory
	// mark is what a run has to be above: how many new states there are for each event, in units of 1/unit.
	mark uint64
	// first is the first state of this run that was new, fresh how many were.
	first, fresh uint64
}

const (
	unit = 1 << 24
	// The mark rises by a share of itself, 1/rise, and a little, with every run that is above it, and falls by so much less with every other
	// that one in oneIn comes to be above it, or about that.
	rise   = 16
	little = unit / 1000 / rise
	oneIn  = 20
)

// State records a state reached by the current run.
func (j *Judge) State(state uint64) {
	if j.memory.Add(state) {
		if j.fresh == 0 {
			j.first = state
		}
		j.fresh++
	}
}

// End ends a run and reports whether it is worth mutating, based on new states per event. Pass the returned state to
// [Show] to make go test keep the input.
func (j *Judge) End(events uint64) (state uint64, ok bool) {
	got := j.fresh * unit / max(events, 1)
	state, ok = j.first, got > j.mark
	if ok {
		j.mark += j.mark/rise + little
	} else {
		j.mark -= j.mark / rise / oneIn
	}
	j.first, j.fresh = 0, 0
	return state, ok
}
