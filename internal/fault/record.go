package fault

// Record lists the faults of one run. It is not safe for concurrent use.
type Record struct {
	// Now returns the current moment. The simulator sets it.
	Now func() Moment

	all []*Fault
	// stalls lists the faults that have a Stall.
	stalls []*Fault
}

// All returns the faults in the order in which they started. The caller must not modify the list.
func (r *Record) All() []*Fault { return r.all }

// Open starts a fault now, and returns it.
func (r *Record) Open(f *Fault) *Fault {
	f.Start, f.state = r.Now(), open
	r.all = append(r.all, f)
	return f
}

// Close ends a fault now, unless it has already ended.
func (r *Record) Close(f *Fault) {
	if f.Open() {
		f.End, f.state = r.Now(), closed
	}
}
