// Goroutines leaves one goroutine in each of several states.
package main

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

var (
	mu   sync.Mutex
	done atomic.Bool
)

func send() { make(chan int) <- 1 }

func lock() { mu.Lock() }

func exit() { runtime.Goexit() }

func spin() {
	for !done.Load() {
	}
}

func main() {
	mu.Lock()
	for _, f := range []func(){send, lock, exit, spin} {
		go f()
	}
	time.Sleep(30 * time.Millisecond)
	println("ready")
	time.Sleep(time.Hour)
}
