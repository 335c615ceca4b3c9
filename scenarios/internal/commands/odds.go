package commands

import (
	"runtime"
	"sync"

	"github.com/spf13/cobra"

	"raftsim/scenarios"
)

// mostFutures bounds --odds.
const mostFutures = 10_000

// addOdds gives a command --odds.
func addOdds(cmd *cobra.Command, o *Optional[int]) {
	AddOptional(cmd, o, "odds", "n", ReadCount(mostFutures), "find out when the violation became inevitable, with so many futures from each moment")
}

// tellOdds says when the violation of a run became inevitable.
func tellOdds(s Streams, again *scenarios.Replay, futures int) {
	moments := 0
	odds := again.Odds(futures, parallel, func() {
		moments++
		s.passing("playing %d futures from moment %d …", futures, moments)
	})
	s.passed()
	if odds == nil {
		s.Sayf("--odds has nothing to find out: nothing was violated\n")
		return
	}
	s.Printf("%s\n", odds)
}

// parallel does things on all processors.
func parallel(n int, do func(i int)) {
	todo := make(chan int)
	var done sync.WaitGroup
	for range min(n, runtime.GOMAXPROCS(0)) {
		done.Go(func() {
			for i := range todo {
				do(i)
			}
		})
	}
	for i := range n {
		todo <- i
	}
	close(todo)
	done.Wait()
}
