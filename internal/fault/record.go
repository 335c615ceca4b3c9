package fault

import (
	"slices"
	"time"
)

// Record lists the faults of one run. It is not safe for concurrent use. While it is empty, it costs nothing per event.
type Record struct {
	// Now returns the current moment. The simulator sets it.
	Now func() Moment
	// OnSetting, if set, is called after Go code has changed a setting, to combine it with the other [Record.Settings].
	OnSetting func(Slot)

	onPace func(Pace)

	all []*Fault
	// The remaining lists are indexes. settings holds the open faults from which settings are derived, awaiting those
	// with an occasion still to come, and stalls those that have a Stall.
	settings, awaiting, stalls []*Fault
	grips                      []grip

	// acting is the fault to which the simulator's changes belong. If it is nil, each is a fault of origin.
	acting *Fault
	origin Origin
}

// All returns the faults in the order in which they started. The caller must not modify the list.
func (r *Record) All() []*Fault { return r.all }

// ChangedSince reports whether a fault that has had an effect has started or ended after a time, or still keeps a sync
// waiting.
func (r *Record) ChangedSince(t time.Duration) bool {
	return slices.ContainsFunc(r.all, func(f *Fault) bool {
		return f.Effects > 0 && (max(f.Start.At, f.End.At) > t || f.Open() && f.Kind == SyncStall)
	})
}

// Open starts a fault now, and returns it.
func (r *Record) Open(f *Fault) *Fault {
	f.Start, f.state = r.Now(), open
	if f.Origin != Baseline {
		r.all = append(r.all, f)
	}
	return f
}

// Add records an instantaneous fault, and returns it.
func (r *Record) Add(f *Fault) *Fault {
	r.Close(r.Open(f))
	return f
}

// Close ends a fault now, unless it has already ended. Undoing its changes is up to the injector.
func (r *Record) Close(f *Fault) {
	if !f.Open() {
		return
	}
	f.End, f.state = r.Now(), closed
	same := func(other *Fault) bool { return other == f }
	r.settings, r.awaiting = slices.DeleteFunc(r.settings, same), slices.DeleteFunc(r.awaiting, same)
}

// Apply attributes the changes that a function makes to the simulation to one fault.
func (r *Record) Apply(f *Fault, change func()) {
	acting := r.acting
	r.acting = f
	change()
	r.acting = acting
}

// As records each change that a function makes to the simulation as a separate fault of an origin.
func (r *Record) As(o Origin, change func()) {
	acting, origin := r.acting, r.origin
	r.acting, r.origin = nil, o
	change()
	r.acting, r.origin = acting, origin
}

// Acting returns the fault of the current [Record.Apply]. Outside one, it returns nil and the origin of a change.
func (r *Record) Acting() (*Fault, Origin) {
	if r.acting != nil {
		return r.acting, r.acting.Origin
	}
	return nil, r.origin
}

// Attach counts a part of a fault, such as the cut of one link.
func (r *Record) Attach(f *Fault) { f.parts++ }

// Detach undoes Attach, and closes the fault with its last part.
func (r *Record) Detach(f *Fault) {
	if f.parts--; f.parts == 0 {
		r.Close(f)
	}
}

// Settle closes a fault that has left nothing behind: no part, and no occasion to wait for.
func (r *Record) Settle(f *Fault) {
	if f.parts == 0 && f.awaits == 0 {
		r.Close(f)
	}
}
