// The race of race.go, with the mutex behind an interface, in a program that does not link time.Sleep.
package main

import (
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

type node struct {
	term atomic.Int64
	sync.Mutex
}

//go:noinline
func (n *node) propose(mu sync.Locker) {
	mu.Lock()
	checked := n.term.Load()
	mu.Unlock()
	mu.Lock()
	defer mu.Unlock()
	fmt.Printf("checked %d, used %d\n", checked, n.term.Load())
}

func main() {
	runtime.GOMAXPROCS(1)
	n := &node{}
	n.term.Store(1)
	time.AfterFunc(time.Second, func() {
		runtime.GC()
		n.term.Add(1)
	})
	lockers := map[string]sync.Locker{"plain": new(sync.Mutex), "read": new(sync.RWMutex).RLocker(), "embedded": n}
	n.propose(lockers[os.Args[1]])
}
