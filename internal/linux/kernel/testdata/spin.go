// Goroutines wait for each other without a system call, and allocate while the GC runs on several Ps.
package main

import (
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

var garbage [2][]byte

// drain never ends, because a closed channel is always ready.
//
//go:noinline
func drain() {
	closed, idle := make(chan int), make(chan int)
	close(closed)
	for {
		select {
		case <-closed:
		case <-idle:
		}
	}
}

//go:noinline
func idle() {
	fmt.Println("started")
	for { // the empty loop
	}
}

func main() {
	if len(os.Args) > 1 && os.Args[1] == "drain" {
		drain()
	}
	if len(os.Args) > 1 {
		idle()
	}
	runtime.GOMAXPROCS(4)
	var turn atomic.Int32
	var group sync.WaitGroup
	for player := range int32(2) {
		group.Go(func() {
			for round := range int32(2) {
				for turn.Load() != 2*round+player {
				}
				time.Sleep(time.Millisecond)
				garbage[player] = make([]byte, 4<<20)
				turn.Add(1)
			}
		})
	}
	group.Wait()
	fmt.Println("turns:", turn.Load())
}
