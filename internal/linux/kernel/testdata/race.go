// The same race as in race.c. The GC runs during the stall, and shrinks the stack of the stalled goroutine.
package main

import (
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"
)

type node struct {
	plain    sync.Mutex
	readable sync.RWMutex
	term     int
}

//go:noinline
func (n *node) propose(checked *int) {
	n.plain.Lock()
	*checked = n.term
	n.plain.Unlock()
	if len(os.Args) > 1 {
		n.readable.Lock()
		defer n.readable.Unlock()
	} else {
		n.plain.Lock()
		defer n.plain.Unlock()
	}
	fmt.Printf("checked %d, used %d\n", *checked, n.term)
}

//go:noinline
func growStack(depth int) {
	if depth > 0 {
		growStack(depth - 1)
	}
}

func main() {
	n := &node{term: 1}
	go func() {
		time.Sleep(time.Second)
		runtime.GC()
		n.plain.Lock()
		n.readable.Lock()
		n.term++
		n.readable.Unlock()
		n.plain.Unlock()
	}()
	growStack(10_000)
	var checked int
	n.propose(&checked)
}
