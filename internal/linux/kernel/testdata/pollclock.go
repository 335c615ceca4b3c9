//go:build ignore

// Pollclock waits for a second by reading the clock, and prints the number of its reads.
package main

import (
	"fmt"
	"time"
)

func main() {
	reads := 0
	for due := time.Now().Add(time.Second); time.Now().Before(due); {
		reads++
	}
	fmt.Print(reads)
}
