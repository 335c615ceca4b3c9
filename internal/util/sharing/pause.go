package sharing

import (
	// determinism: it orders the measurements, which precede the runs that use them
	"sync"
	// determinism: it only delays calls of the code under test
	"sync/atomic"
)

// pause holds other tests back. It receives a value whenever the measurement makes progress, and is closed at its end.
//
// determinism: it only delays calls of the code under test
type pause chan struct{}

// gate gives one measurement the runtime's profiles, which belong to the whole process.
type gate struct {
	measuring sync.Mutex
	pause     atomic.Pointer[pause]
	// calls changes whenever another test starts or ends a call.
	calls atomic.Int64
}

var process = sync.OnceValue(func() *gate { return new(gate) })

// Yield waits while [Alone] is in progress. Other tests must call it before and after each call of the code under
// test, which might refill a pool. It calls alive while the measurement advances, so that the wait is not a hang.
func Yield(alive func()) {
	g := process()
	g.calls.Add(1)
	if p := g.pause.Load(); p != nil {
		for range *p {
			alive()
		}
	}
}

// Progress reports that the function within [Alone] is advancing. It calls this instead of [Yield].
func Progress() {
	// determinism: it only tells a waiting test that nothing hangs
	select {
	case *process().pause.Load() <- struct{}{}:
	default:
	}
}

// Alone calls f while other tests start no calls. It does not wait for calls in progress, which may hang.
func Alone(f func()) {
	g, p := process(), make(pause)
	g.measuring.Lock()
	defer g.measuring.Unlock()
	g.pause.Store(&p)
	defer close(p)
	defer g.pause.Store(nil)
	f()
}

// undisturbed repeats a measurement until no other test has ended a call in it. Each can do so only before it waits.
func undisturbed(measure func()) {
	for calls := int64(-1); calls != process().calls.Load(); {
		calls = process().calls.Load()
		measure()
	}
}
