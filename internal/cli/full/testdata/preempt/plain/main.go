// Plain prints values that differ between real runs: map order, select choices, random numbers and the clock.
package main

import (
	"math/rand/v2"
	"os"
	"runtime"
	"strconv"
	"time"
)

func main() {
	keys := map[int64]bool{}
	for key := range int64(50) {
		keys[key] = true
	}
	values := make(chan int64)
	for key := range keys {
		go func() {
			time.Sleep(rand.N(time.Second))
			select {
			case values <- key:
			case values <- time.Now().UnixNano():
			}
		}()
	}
	var out []byte
	for range keys {
		out = append(strconv.AppendInt(out, <-values, 10), '\n')
		runtime.GC()
	}
	if _, err := os.Stdout.Write(out); err != nil {
		os.Exit(1)
	}
}
