package fakeclock

import (
	"sync"
	"sync/atomic"
	"time"
)

var (
	// pause is nil, or is closed when other tests may continue.
	pause atomic.Pointer[chan struct{}]
	// inProgress counts the calls between Enter and Leave.
	inProgress atomic.Int64
)

// Enter waits while [Shares] measures. Other tests must call it before each call of the code under test, which might
// refill a pool or start a goroutine.
func Enter() {
	for {
		inProgress.Add(1)
		resumed := pause.Load()
		if resumed == nil {
			return
		}
		Leave()
		<-*resumed
	}
}

// Leave ends the call that [Enter] has begun.
func Leave() { inProgress.Add(-1) }

// pauseOthers holds back new calls, and waits for those in progress. Both are bounded: a call may hang, and a test that
// is held back must not be taken for hung.
func pauseOthers() (resume func()) {
	const polls, longest = 500, 3 * time.Second
	resumed := make(chan struct{})
	pause.Store(&resumed)
	for i := 0; i < polls && inProgress.Load() > 0; i++ {
		time.Sleep(time.Millisecond)
	}
	resume = sync.OnceFunc(func() {
		pause.Store(nil)
		close(resumed)
		time.Sleep(time.Millisecond) // lets the others make progress before a further pause
	})
	time.AfterFunc(longest, resume)
	return resume
}
