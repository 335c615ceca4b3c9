package fakeclock

import (
	// determinism: it caches a property of the Go release
	"sync"
	// determinism: the runtime's fields have these types
	"sync/atomic"
	"testing/synctest"
	"time"
	"unsafe"
)

// Package synctest can neither start its clock before 2000 nor tell whether timers are pending. Without the latter,
// only real time would show that a sleep is expensive. This file therefore mirrors two structures of the runtime.

// determinism: it is closed once, and carries no data
type signal chan struct{}

func newSignal() signal { return make(signal) }

// channel is the start of runtime.hchan.
type channel struct {
	_      [3]uintptr
	_      [2]uint32
	_      [8]uintptr
	bubble *bubble
}

// bubble is the start of runtime.synctestBubble. It is stable after [synctest.Wait].
type bubble struct {
	_ [5]uintptr
	_ [2]uint32
	_ uintptr
	// The earlier of these is the time of the next timer. 0 means none.
	minWhenHeap, minWhenModified atomic.Int64

	id         uint64
	now        int64
	_          [3]uintptr
	_          [2]bool
	goroutines int
}

// bubbleOf returns the bubble in which a channel was made, or nil.
func bubbleOf(s signal) *bubble { return (*(**channel)(unsafe.Pointer(&s))).bubble }

func (b *bubble) nextTimer() (in time.Duration, pending bool) {
	when := b.minWhenHeap.Load()
	if modified := b.minWhenModified.Load(); when == 0 || modified != 0 && modified < when {
		when = modified
	}
	return time.Duration(when - b.now), when != 0
}

// available reports whether bubbles work, and have the layout above. Nothing is written to one unless they do.
var available = sync.OnceValue(func() (ok bool) {
	if bubbleOf(newSignal()) != nil {
		return false
	}
	inBubble(func() {
		b := bubbleOf(newSignal())
		ok = b != nil && b == bubbleOf(newSignal()) && b.matchesRuntime()
	})
	return ok
})

// matchesRuntime reports whether the fields of a new bubble follow its clock, a timer and a goroutine.
func (b *bubble) matchesRuntime() bool {
	synctest.Wait()
	goroutines, stop := b.goroutines, newSignal()
	defer close(stop)
	// determinism: this is the bubble's clock
	now, timer := time.Now(), time.AfterFunc(time.Hour, func() { <-stop })
	first, _ := b.nextTimer()
	timer.Reset(time.Minute)
	second, _ := b.nextTimer()
	// determinism: this is the bubble's clock
	time.Sleep(time.Minute)
	synctest.Wait()
	return first == time.Hour && second == time.Minute && b.now == now.Add(time.Minute).UnixNano() &&
		b.goroutines == goroutines+1
}
