package child

import (
	"fmt"
	"runtime"
	"runtime/metrics"
	"testing"
	"testing/synctest"
	"time"

	"raftsim/internal/engine/application/direct"
	"raftsim/internal/model/statemachine"
)

// underFakeClock calls f in a synctest bubble, whose clock starts in 2000. It returns only if f cannot finish there, so
// f must hand over its own result.
func underFakeClock(f func()) (limit direct.Limit) {
	defer func() {
		limit = direct.Limit{Reason: fmt.Sprint("the fake clock has failed: ", recover()), Remedy: sharingRemedy}
	}()
	runtime.GOMAXPROCS(1) // a timer then wakes no other thread
	// Waiting for a channel from outside stops the clock, which the machines' tickers would otherwise keep busy.
	outside := make(chan struct{})
	// The T is only a parent for the bubble's own. A command has no other.
	synctest.Test(new(testing.T), func(*testing.T) {
		defer func() { <-outside }()
		f()
	})
	return limit
}

// waiting stands for a wait in the reports of calls.
var waiting = statemachine.Call{Method: "a wait"}

// sleep implements [direct.Host].Sleep. A ticker would make a sleep of years endless, so it doubles the time until the
// budget is spent. The odd first step keeps the end away from a tick, at which a goroutine might hold a lock.
func sleep(d time.Duration, budget int, observe func(statemachine.Call)) (slept time.Duration) {
	const firstStep = 1_012_345 * time.Nanosecond
	for start := wakeups(); slept < d && wakeups()-start < budget; {
		step := min(max(slept, firstStep), d-slept)
		observe(waiting)
		time.Sleep(step)
		synctest.Wait()
		slept += step
	}
	observe(statemachine.Call{})
	return slept
}

// wakeups estimates how often a timer has woken a goroutine. Unlike CPU time, that does not depend on the machine or on
// its load. The scheduler samples every eighth switch to a goroutine, and a timer takes two switches.
func wakeups() (n int) {
	const wakeupsPerSample = 4
	sample := []metrics.Sample{{Name: "/sched/latencies:seconds"}}
	metrics.Read(sample)
	for _, count := range sample[0].Value.Float64Histogram().Counts {
		n += wakeupsPerSample * int(count)
	}
	return n
}
