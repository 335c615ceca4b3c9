package fault

import (
	"reflect"
	"slices"
)

// A setting of a link or a node is derived from all open faults that change it, regardless of their origin. No injector
// saves a value in order to restore it.

// AddSetting lists an open fault among the [Record.Settings].
func (r *Record) AddSetting(f *Fault) {
	r.settings = append(r.settings, f)
	r.Attach(f)
}

// Settings returns the open faults that change the settings of nodes or links, in the order in which they started. The
// caller must not modify the list.
func (r *Record) Settings() []*Fault { return r.settings }

// Slot identifies one setting of a link, or of the node To.
type Slot struct {
	Kind string
	Link
}

// The kinds of [Slot].
const (
	Network  = "network"
	Disk     = "disk"
	Clock    = "clock"
	Timers   = "timers"
	Timeouts = "timeouts"
)

// Replace ends the fault without a planned end that has last changed a setting, and adds another unless that is nil.
func (r *Record) Replace(s Slot, f *Fault) {
	if previous := r.latest(s); previous != nil {
		r.Detach(previous)
		if !previous.Lasts() {
			previous.Effects = 0
		}
	}
	if f != nil {
		f.Slot = s
		r.AddSetting(f)
	}
}

func (r *Record) latest(s Slot) *Fault {
	if i := slices.IndexFunc(r.settings, func(f *Fault) bool { return f.Slot == s && !f.Bounded }); i >= 0 {
		return r.settings[i]
	}
	return nil
}

// Set records that a fault changes a setting, which is a struct, from current to next. Callers copy the current value
// and modify it, so the fault sets only the fields that differ: the others may belong to a fault that ends sooner. A
// call that changes nothing asks for the whole value, unless it repeats a change of a link or a disk, whose values can
// be read. A fault without a planned end takes over from the previous one.
func Set[T comparable](r *Record, s Slot, f *Fault, current, next T) {
	was, now := reflect.ValueOf(current), reflect.ValueOf(next)
	whole := current == next && (r.latest(s) == nil || s.Kind != Network && s.Kind != Disk)
	for i := range now.NumField() {
		if whole || !was.Field(i).Equal(now.Field(i)) {
			f.fields |= 1 << i
		}
	}
	f.Slot, f.value = s, next
	if f.Bounded {
		r.AddSetting(f)
		return
	}
	if previous := r.latest(s); previous != nil {
		f.value = Overlay(f, Overlay(previous, next))
		f.fields |= previous.fields
	}
	r.Replace(s, f)
}

// Overlay returns a setting with the fields that a fault has [Set].
func Overlay[T comparable](f *Fault, setting T) T {
	to, from := reflect.ValueOf(&setting).Elem(), reflect.ValueOf(f.value)
	for i := range to.NumField() {
		if f.fields&(1<<i) != 0 {
			to.Field(i).Set(from.Field(i))
		}
	}
	return setting
}
