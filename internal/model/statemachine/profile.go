package statemachine

import (
	"io"
	// determinism: it orders the runs after a start-up check that depends on no seed
	"sync"
	// determinism: the profile is stored once, before any run uses it
	"sync/atomic"
)

// Profile is the result of a state machine's start-up check. It depends on no seed, and runs only read it.
type Profile struct {
	// Closes is set if a machine's own Close method may be called.
	Closes bool
	// NoClock says why the machines must stay on the real clock. It is zero if they need not.
	NoClock ClockLimit
}

// ClockLimit says why a machine's use of time was not fully tested.
type ClockLimit struct{ Reason, Remedy string }

type profileCache struct {
	checking sync.Mutex
	result   atomic.Pointer[Profile]
	machines atomic.Int64
}

// StartupMachines returns the counter of the machines that all runs have created for the start-up check.
func StartupMachines(s *Spec) *atomic.Int64 { return &s.profile.machines }

// ProfileOf returns a spec's profile, which the first caller's check makes. Any caller that might have to wait for it
// calls prepare first, so that a machine that hangs does so in every run, and without holding a lock.
func ProfileOf(s *Spec, prepare func(), check func() Profile) Profile {
	cache := &s.profile
	if p := cache.result.Load(); p != nil {
		return *p
	}
	prepare()
	cache.checking.Lock()
	defer cache.checking.Unlock()
	if cache.result.Load() == nil {
		cache.result.Store(new(check()))
	}
	return *cache.result.Load()
}

// Origin describes the user's value behind a [Machine].
type Origin struct {
	Value any
	// Closer says what the machine's Close calls.
	Closer Closer
}

// Unwrap returns the user's value within one of raftsim's wrappers for another library, or else the machine itself.
func Unwrap(machine any) any {
	if wrapper, ok := machine.(interface{ Wrapped() Origin }); ok {
		return wrapper.Wrapped().Value
	}
	return machine
}

// Closer is a way to release a machine.
type Closer int

const (
	// NoCloser means that the machine cannot be released.
	NoCloser Closer = iota
	// CloseMethod is the machine's own method, which its test may be calling too.
	CloseMethod
	// CloseFunction is a function that the user has supplied for raftsim to call.
	CloseFunction
)

// CloseMethodOf returns a call of a value's method Close, or nil.
func CloseMethodOf(value any) func() {
	switch closer := value.(type) {
	case io.Closer:
		return func() { _ = closer.Close() } // the machine is discarded, so an error cannot affect any replica
	case interface{ Close() }:
		return closer.Close
	}
	return nil
}

// OriginOf gives access to a machine's origin, which is no part of the released API.
func OriginOf(m *Machine) *Origin { return &m.origin }
