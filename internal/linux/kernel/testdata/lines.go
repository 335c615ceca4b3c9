// Lines takes a known path through its source. A comment that starts with "step" names a line for the test.
package main

import (
	"fmt"
	"time"
)

//go:noinline
func odd(n int) {
	fmt.Println("odd", n) // step odd
}

//go:noinline
func even(n int) {
	fmt.Println("even", n) // step even
}

var (
	votes = map[int]bool{}
	odds  int
)

// count has a jump into the middle of the instructions of its last condition.
//
//go:noinline
func count(n int, counter *int) {
	votes[n] = true
	if n%2 == 1 {
		*counter++
	}
	if *counter > 9 { // step count
		never()
	}
}

//go:noinline
func never() {
	fmt.Println("never") // step never
}

func main() {
	done := make(chan bool)
	go func() {
		time.Sleep(time.Second)
		done <- true // step other
	}()
	for n := range 3 {
		if n%2 == 0 {
			even(n)
		} else {
			odd(n)
		}
		time.Sleep(time.Millisecond)
	}
	count(1, &odds)
	if !<-done {
		never()
	}
	fmt.Println(time.Now().UnixNano()) // step end
}
