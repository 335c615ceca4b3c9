// A loop allocates until another goroutine has run. The arguments are the size of an object, and the
// milliseconds for which sysmon has been backing off before the loop.
package main

import (
	"fmt"
	"os"
	"strconv"
	"sync/atomic"
	"time"
)

var garbage []byte

func argument(i int) int {
	n, err := strconv.Atoi(os.Args[i])
	if err != nil {
		panic(err)
	}
	return n
}

func main() {
	size := argument(1)
	for begun := time.Now(); time.Since(begun) < time.Duration(argument(2))*time.Millisecond; {
	}
	var fired atomic.Bool
	begun := time.Now()
	time.AfterFunc(20*time.Millisecond, func() { fired.Store(true) })
	const limit = 4 << 30 // reading the clock instead would change the loop
	for total := 0; !fired.Load() && total < limit; total += size {
		garbage = make([]byte, size)
	}
	fmt.Print(fired.Load(), " ", time.Since(begun).Milliseconds())
}
