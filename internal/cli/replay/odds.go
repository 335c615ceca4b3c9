package replay

import (
	"runtime"
	"sync"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	tell "raftsim/internal/explain"
	"raftsim/scenarios"
)

// mostFutures bounds --odds.
const mostFutures = 10_000

// addOdds gives a command --odds.
func addOdds(cmd *cobra.Command, o *option.Optional[int]) {
	option.AddOptional(cmd, o, "odds", "n", option.ReadCount(mostFutures),
		"find the event that raised the odds of failing most, using n reruns per branch point")
}

// findOdds implements --odds. It returns nil if the flag is absent or the run violated nothing.
func findOdds(s console.Streams, again *scenarios.Replay, reruns option.Optional[int]) *tell.Odds {
	if !reruns.Given {
		return nil
	}
	moments := 0
	odds := again.Odds(reruns.Value, parallel, func() {
		moments++
		s.ShowStatus("running %d reruns from branch point %d …", reruns.Value, moments)
	})
	s.ClearStatus()
	if odds == nil {
		s.Sayf("--odds does not apply: the run has no violation\n")
	}
	return odds
}

// oddsRecord is the result of --odds in JSON.
type oddsRecord struct {
	Reruns int `json:"reruns"`
	// CertainEvent is the first event after which all reruns fail, or 0 if they fail from the start.
	CertainEvent uint64 `json:"certain_event"`
	// Event has the largest rise in failures, and Description is about it.
	Event       uint64      `json:"event,omitempty"`
	Description string      `json:"description,omitempty"`
	Points      []oddsPoint `json:"points"`
}

// oddsPoint counts the failures among the reruns that branch after an event.
type oddsPoint struct {
	Event  uint64 `json:"event"`
	Failed int    `json:"failed"`
}

func newOddsRecord(o *tell.Odds) *oddsRecord {
	if o == nil {
		return nil
	}
	r := &oddsRecord{Reruns: o.Futures, CertainEvent: o.Certain, Event: o.Decisive, Description: o.What}
	for _, c := range o.Chances {
		r.Points = append(r.Points, oddsPoint(c))
	}
	return r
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
