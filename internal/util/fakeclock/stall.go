package fakeclock

import (
	"fmt"
	"regexp"
	"runtime"
	"strings"
	// determinism: the watch only observes the steps of one clock
	"sync/atomic"
	"time"
)

// stallWatch notices a step of the clock that cannot end. Go does not advance a bubble's clock while one of its
// goroutines waits for I/O or for an outside channel, and gives no sign of that but in a goroutine dump.
type stallWatch struct {
	bubbleID uint64
	// steps is odd during a step, and negative once the function has been abandoned.
	steps atomic.Int64
}

func (w *stallWatch) begin() { w.steps.Add(1) }

func (w *stallWatch) end() {
	if w.steps.Add(1) < 0 {
		runtime.Goexit() // the caller of Run has moved on
	}
}

// await returns nil once done is closed, or the reason why it never will be.
//
// A slow step is no stall: on a busy machine its goroutines are runnable, or wait for a lock or a system call. Those
// states count only after so many polls that the goroutine hangs.
func (w *stallWatch) await(done signal) error {
	const interval, blockedPolls, hungPolls = 250 * time.Millisecond, 4, 32
	// determinism: it decides when to look at the goroutines, and never how far the clock advances
	poll := time.NewTicker(interval)
	defer poll.Stop()
	for last, polls, blocked := int64(0), 0, 0; ; polls++ {
		// determinism: a poll of a function that has ended finds no step in progress
		select {
		case <-done:
			return nil
		case <-poll.C:
		}
		if now := w.steps.Load(); now != last || now%2 == 0 {
			last, polls, blocked = now, 0, 0
			continue
		}
		state, creator := w.holdout()
		if state == "IO wait" || state == "select" || strings.HasPrefix(state, "chan ") {
			blocked++
		}
		if blocked < blockedPolls && polls < hungPolls {
			continue
		}
		abandoned := w.steps.CompareAndSwap(last, -2)
		if abandoned {
			return fmt.Errorf("a goroutine started by %s stays in the state %q, which holds the clock back", creator, state)
		}
	}
}

// holdout describes a goroutine of the bubble that is not durably blocked.
func (w *stallWatch) holdout() (state, creator string) {
	header := regexp.MustCompile(fmt.Sprintf(`^goroutine .*\[([^,]+).*, synctest bubble %d\b`, w.bubbleID))
	dump := make([]byte, 16<<20)
	for stack := range strings.SplitSeq(string(dump[:runtime.Stack(dump, true)]), "\n\n") {
		if match := header.FindStringSubmatch(stack); match != nil && !strings.Contains(match[1], "(durable)") {
			_, creator, _ = strings.Cut(stack, "\ncreated by ")
			return match[1], creator[:max(strings.IndexAny(creator, " \n"), 0)]
		}
	}
	return "unknown", "the code under test"
}
