package child

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"raftsim/internal/model/statemachine"
	"raftsim/internal/util/cputime"
)

// A stall is a gap and no failure, so the limits are short. On a busy machine, goroutines are runnable instead of
// blocked, and use little CPU time.
const (
	blockedPolls, busyPolls = 20, 600
	busyTime                = 3 * time.Second
)

// stallWatch notices a call that does not return in a child. Go does not advance a bubble's clock while one of its
// goroutines waits for a mutex, I/O or an outside channel, and gives no sign of that but in a goroutine dump.
type stallWatch struct {
	call atomic.Pointer[statemachine.Call]
	// last is the call at the latest poll. It was first seen some polls ago, when the process had used some CPU time.
	last  *statemachine.Call
	polls int
	used  time.Duration
}

func (w *stallWatch) observe(c statemachine.Call) { w.call.Store(&c) }

var (
	busyGoroutine     = regexp.MustCompile(`\ngoroutine \d+ \[(run|GC|syscall.*synctest)`)
	goroutineInBubble = regexp.MustCompile(`(?s)^goroutine \d+ \[([^,\]]+)[^\n]*synctest bubble.*\ncreated by (\S+)`)
)

// poll describes the stall, or returns "" if there is none.
func (w *stallWatch) poll() string {
	if c := w.call.Load(); c != w.last || c == nil {
		w.last, w.polls, w.used = c, 0, cputime.Used()
		return ""
	}
	w.polls++
	if w.polls%blockedPolls != 0 {
		return ""
	}
	stacks := allStacks()
	if busyGoroutine.MatchString(stacks) && cputime.Used()-w.used < busyTime && w.polls < busyPolls {
		return ""
	}
	text := cmp.Or(w.last.String(), "a trial") + " has not ended"
	for stack := range strings.SplitSeq(stacks, "\n\n") {
		m := goroutineInBubble.FindStringSubmatch(stack)
		if m != nil && !strings.Contains(m[1], "(durable)") && !strings.Contains(stack, "child.underFakeClock") {
			return fmt.Sprintf("%s, while a goroutine started by %s is in the state %q", text, m[2], m[1])
		}
	}
	return text
}
