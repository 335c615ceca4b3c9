// Package fakeclock runs a function under the clock of [testing/synctest], also outside a test.
//
// Unlike a test, the function may leave goroutines behind, and may have started tickers before a long sleep.
package fakeclock

import (
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// Clock starts at midnight UTC on 1 January 2000, and advances only during a sleep.
type Clock struct {
	// sleeps is odd during a sleep, and negative once Run has abandoned the function.
	sleeps atomic.Int64
	// longest is the longest affordable sleep, or 0 for any.
	longest time.Duration
}

// A sleep has stalled if it spans so many polls. Polls, unlike elapsed time, stop while the process is suspended.
const (
	pollInterval = 50 * time.Millisecond
	stalledPolls = 40
)

// Run calls f in a new goroutine, for which package time uses the fake clock. A panic or [runtime.Goexit] in f
// continues in the caller.
//
// It returns false if the clock is unavailable, or cannot advance because a goroutine that f has started waits for
// real I/O. In that case f never continues.
func Run(f func(*Clock)) bool {
	var (
		clock    Clock
		started  atomic.Bool
		returned bool
		panicked any
	)
	done, refused := make(chan struct{}), make(chan struct{})
	body := func() {
		defer close(done)
		defer func() { panicked = recover() }()
		f(&clock)
		returned = true
	}
	go func() {
		defer func() {
			// synctest also panics if goroutines remain at the end, which is harmless here.
			if recover() != nil && !started.Load() {
				close(refused)
			}
		}()
		// The T is only a parent for the bubble's own, which body cannot fail from another goroutine.
		synctest.Test(new(testing.T), func(*testing.T) {
			started.Store(true)
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				body()
			}()
			<-ended
		})
	}()
	if !clock.await(done, refused) {
		return false
	}
	if panicked != nil {
		panic(panicked)
	}
	if !returned {
		runtime.Goexit()
	}
	return true
}

// await reports whether done is closed before the clock is refused or stalls.
func (c *Clock) await(done, refused <-chan struct{}) bool {
	poll := time.NewTicker(pollInterval)
	defer poll.Stop()
	for last, polls := int64(0), 0; ; polls++ {
		select {
		case <-done:
			return true
		case <-refused:
			return false
		case <-poll.C:
		}
		if now := c.sleeps.Load(); now != last || now%2 == 0 {
			last, polls = now, 0
		}
		if polls >= stalledPolls && c.sleeps.CompareAndSwap(last, -2) {
			return false
		}
	}
}

// Sleep advances the clock, and reports whether it has done so by all of d. Every tick of a ticker costs real time, so
// it advances in growing steps, and stops once several in a row have been expensive.
func (c *Clock) Sleep(d time.Duration) bool {
	const growth, expensive, inARow = 4, 100 * time.Microsecond, 3
	if c.longest > 0 {
		c.sleep(min(d, c.longest))
		return d <= c.longest
	}
	for step, slow := time.Second, 0; d > 0; step = min(step, d/growth+1) * growth {
		began := realTime()
		c.sleep(min(step, d))
		d -= min(step, d)
		slow++
		if realTime()-began < expensive<<(slow-1) {
			slow = 0
		}
		if slow == inARow {
			c.longest = step / growth / growth
			break
		}
	}
	return d <= 0
}

func (c *Clock) sleep(d time.Duration) {
	c.sleeps.Add(1)
	time.Sleep(d)
	synctest.Wait() // for the timers that are due now
	if c.sleeps.Add(1) < 0 {
		select {} // the caller of Run has moved on
	}
}

// realTime reads the system's clock, which package time hides within a bubble.
func realTime() time.Duration {
	var now syscall.Timeval
	if err := syscall.Gettimeofday(&now); err != nil {
		return 0
	}
	return time.Duration(now.Sec)*time.Second + time.Duration(now.Usec)*time.Microsecond
}
