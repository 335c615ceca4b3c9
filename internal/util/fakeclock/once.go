package fakeclock

import (
	"sync"
	"time"
)

// Once is a [sync.Once] for code under test, which may hang.
type Once struct {
	start sync.Once
	done  chan struct{}
}

// Do calls f if it is the first call. Other calls wait for f, but not forever, so that each can report the hang itself.
func (o *Once) Do(f func()) {
	const patience = time.Minute
	first := false
	o.start.Do(func() { first, o.done = true, make(chan struct{}) })
	if !first {
		<-o.done
		return
	}
	release := sync.OnceFunc(func() { close(o.done) })
	defer release()
	defer time.AfterFunc(patience, release).Stop()
	f()
}
