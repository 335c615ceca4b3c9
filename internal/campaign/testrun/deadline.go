package testrun

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// When its -timeout passes, go test panics and discards the output of the tests in progress. A deadline ends the runs
// early enough to report their failures.
type deadline struct {
	// ctx is done once no further run may start.
	ctx  context.Context
	stop context.CancelCauseFunc

	mu sync.Mutex
	// failures holds the text of each failure so far.
	failures []string
	// unrepeated describes the latest violation. It stands in for failures if the first repetition is stuck.
	unrepeated atomic.Pointer[string]
	// unstarted names the tests for which no time was left.
	unstarted []string
}

// errFatalRun ends the runs early. A goroutine that has hung or exited may hold locks, or keep a CPU busy.
var errFatalRun = errors.New("an earlier run has hung or ended its goroutine")

// The bounds of the time that is kept for reporting.
const (
	minReserve = time.Second
	maxReserve = 15 * time.Second
)

func newDeadline(t *testing.T) *deadline {
	d := &deadline{}
	d.ctx, d.stop = context.WithCancelCause(t.Context())
	end, limited := t.Deadline()
	if !limited {
		return d
	}
	left := time.Until(end)
	reserve := min(max(left/20, minReserve), maxReserve, left/2)
	ctx, cancel := context.WithTimeout(d.ctx, left-reserve)
	d.ctx = ctx
	lastResort := time.AfterFunc(left-reserve/4, d.printFailures)
	t.Cleanup(func() {
		lastResort.Stop()
		cancel()
		if n := len(d.unstarted); n > 0 {
			t.Errorf("inconclusive: -timeout left no time for %s and %d more; raise it, or select scenarios with -run",
				d.unstarted[0], n-1)
		}
	})
	return d
}

func (d *deadline) passed() bool { return d.ctx.Err() != nil }

// skipIfPassed skips a test for which no time is left. Its parent then fails.
func (d *deadline) skipIfPassed(t *testing.T) {
	if errors.Is(context.Cause(d.ctx), errFatalRun) {
		t.Skip(errFatalRun)
	}
	if d.passed() {
		d.unstarted = append(d.unstarted, t.Name())
		t.Skip("-timeout left no time for it")
	}
}

func (d *deadline) remember(failure string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.failures = append(d.failures, failure)
}

// printFailures bypasses package testing. It is needed if a run cannot be canceled, because a node is stuck in a loop.
func (d *deadline) printFailures() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if latest := d.unrepeated.Load(); latest != nil && d.failures == nil {
		d.failures = []string{*latest}
	}
	if len(d.failures) > 0 {
		fmt.Printf("a run is still in progress at -timeout; the failures before it:\n%s\n", strings.Join(d.failures, "\n"))
	}
}
