package shrink

// trial tells a failure's cause from a bystander. Removing any fault changes the timing and can upset a coincidence, so
// one passing seed proves nothing. Further seeds must fail with the whole scenario, and far less often without the
// fault. Seeds are given as offsets from the failing one.
type trial struct {
	// control is the number of seeds that the whole scenario took to fail often enough, or 0 if limit was too few.
	control, limit uint64
}

// controlFailures is the number of failures that a control needs, if its limit allows that many. Any removal
// changes the timing and upsets a rare coincidence, so with fewer, a bystander would often seem to be the cause.
const controlFailures = 4

// newTrial runs the control with up to limit seeds. fails reports whether the whole scenario has the failure.
func newTrial(limit uint64, fails func(offset uint64) bool) trial {
	missing := min(controlFailures, (limit+1)/2)
	for offset := uint64(1); missing > 0 && offset+missing <= limit+1; offset++ {
		if !fails(offset) {
			continue
		}
		missing--
		if missing == 0 {
			return trial{offset, limit}
		}
	}
	return trial{}
}

// tooRare reports whether the control has failed too seldom for any conclusion.
func (t trial) tooRare() bool { return t.control == 0 }

// confirms reports whether a removal keeps the failure away for twice the seeds of the control. Each recurrence, of
// fewer than the control had, adds that many seeds again. Without a control, it runs nothing and returns true.
func (t trial) confirms(recurs func(offset uint64) bool) bool {
	seeds, recurrences := min(2*t.control, t.limit), 0
	for offset := uint64(1); offset <= seeds; offset++ {
		if !recurs(offset) {
			continue
		}
		seeds, recurrences = seeds+t.control, recurrences+1
		if seeds > t.limit || recurrences == controlFailures {
			return false
		}
	}
	return true
}
