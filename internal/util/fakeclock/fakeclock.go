// Package fakeclock runs a function under the clock of [testing/synctest], also outside a test.
//
// Unlike a test, the function may leave goroutines behind, and may have started tickers before a long sleep.
package fakeclock

import (
	"errors"
	"math/bits"
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

// ErrUnavailable means that the Go release or a GODEBUG setting allows no fake clock.
var ErrUnavailable = errors.New("this Go runtime has no usable fake clock")

// Clock advances only while all goroutines under it wait for each other or for timers.
type Clock struct {
	bubble *bubble
	// baseline counts the goroutines in the bubble that this package and synctest have started.
	baseline int
	watch    stallWatch
}

// Run calls f in a new goroutine, for which package time uses a fake clock. start must be later than the Unix epoch.
// A panic or [runtime.Goexit] in f continues in the caller.
//
// Any error but [ErrUnavailable] names a goroutine that keeps [Clock.Sleep] from returning. f then never continues.
func Run(start time.Time, f func(*Clock)) error {
	if !available() {
		return ErrUnavailable
	}
	var (
		clock    Clock
		returned bool
		panicked any
	)
	done := newSignal()
	// determinism: the caller only waits for it
	go inBubble(func() {
		defer close(done)
		defer func() { panicked = recover() }()
		clock.bubble = bubbleOf(newSignal())
		synctest.Wait() // the runtime must not be reading the time
		clock.bubble.now, clock.baseline = start.UnixNano(), clock.bubble.goroutines
		clock.watch.bubbleID = clock.bubble.id
		f(&clock)
		returned = true
	})
	if err := clock.watch.await(done); err != nil {
		return err
	}
	if panicked != nil {
		panic(panicked)
	}
	if !returned {
		runtime.Goexit()
	}
	return nil
}

// inBubble calls f in a new bubble, if the runtime allows one.
func inBubble(f func()) {
	// synctest panics if it is unsupported, and if goroutines remain at the end, which is harmless here.
	defer func() { _ = recover() }()
	// The T is only a parent for the bubble's own, which f cannot fail from another goroutine.
	synctest.Test(new(testing.T), func(*testing.T) {
		ended := newSignal()
		// determinism: the caller only waits for it
		go func() {
			defer close(ended)
			f()
		}()
		<-ended
	})
}

// Sleep advances the clock by at most d. It returns the time that has passed, and how often timers were due in it.
//
// A ticker would make a sleep of years endless, so the sleep ends early after a budget of such wake-ups. It then
// continues to the next power of two in milliseconds: a stopped timer may or may not cause a wake-up, depending on the
// order of goroutines, and should not change the result.
func (c *Clock) Sleep(d time.Duration, budget int) (slept time.Duration, wakeups int) {
	const overdraft = 4 // for a ticker that starts late in the sleep
	c.step(0)
	for slept < d && wakeups < overdraft*budget {
		step := d - slept
		if next, ok := c.bubble.nextTimer(); ok && next < step {
			step = max(next, 1)
			wakeups++
		}
		c.step(step)
		slept += step
		if wakeups == budget && slept < d/2 {
			d = min(d, time.Millisecond<<bits.Len64(uint64(slept/time.Millisecond)))
		}
	}
	return slept, wakeups
}

// step advances the clock, and waits until the other goroutines have reacted.
func (c *Clock) step(d time.Duration) {
	c.watch.begin()
	// determinism: this is the bubble's clock
	time.Sleep(d)
	synctest.Wait()
	c.watch.end()
}

// HasTimers reports whether any timer is pending. A timer that was stopped may still count.
func (c *Clock) HasTimers() bool {
	c.step(0)
	_, pending := c.bubble.nextTimer()
	return pending
}

// HasGoroutines reports whether any goroutine that was started under the clock is blocked, and so has not ended.
func (c *Clock) HasGoroutines() bool {
	c.step(0)
	return c.bubble.goroutines > c.baseline
}

// Completes reports whether f returns without a panic during a [Clock.Sleep].
func (c *Clock) Completes(f func(), d time.Duration, budget int) bool {
	returned := false
	c.baseline++
	// determinism: the sleep waits for it
	go func() {
		defer func() { returned, c.baseline = recover() == nil, c.baseline-1 }()
		f()
	}()
	c.Sleep(d, budget)
	return returned
}

// Keep keeps a value reachable for ever. Its finalizer would run outside the bubble, and might use the channels in it.
func (*Clock) Keep(value any) {
	// determinism: it does nothing
	go func() {
		<-newSignal()
		runtime.KeepAlive(value)
	}()
}
