package fsm

import (
	"sync/atomic"
	"time"
)

// The library runs Persist beside Apply, in any order. The wrapper delays Persist, which exposes a shallow copy without
// a data race, unless Apply waits for it. A correct FSM gives the same results in both orders, so a wrong decision that
// a call is blocked cannot fail it.

// A call counts as blocked after firstPatience ticks, or after laterPatience if the subject has blocked before.
const firstPatience, laterPatience = 500, 2

var (
	// ticker is created outside any synctest bubble, whose time stands still while a goroutine waits for a mutex.
	ticker = time.NewTicker(time.Millisecond)
	// ticks counts the ticks that any machine has received. Unlike the time, it stops while the process gets no CPU.
	ticks atomic.Int64
)

// persistIfBlocked completes the open snapshot on another goroutine, unless returned is called soon. The FSM's call
// stays on the caller's goroutine, where raftsim sees its panic or its hang.
func (m *machine) persistIfBlocked() (returned func()) {
	patience := int64(firstPatience)
	if m.waitsForSnapshots.Load() {
		patience = laterPatience
	}
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for deadline := ticks.Load() + patience; ticks.Load() < deadline; ticks.Add(1) {
			select {
			case <-stop:
				return
			case <-ticker.C:
			}
		}
		m.waitsForSnapshots.Store(true)
		defer func() { m.latest.panicked = recover() }()
		m.latest.persist()
	}()
	return func() {
		close(stop)
		<-stopped
	}
}
