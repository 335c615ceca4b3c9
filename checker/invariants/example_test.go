package invariants_test

import (
	"fmt"
	"time"

	"raftsim/checker/invariants"
	"raftsim/raft/raftdef"
)

// Three nodes boot, and both n1 and n3 become leader in term 1.
func ExampleChecker() {
	c, err := invariants.New(3, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	at := invariants.Moment{}
	see := func(o invariants.Observation) {
		at.Event++
		at.At += 5 * time.Millisecond
		if v := c.Observe(at, &o); v != nil {
			fmt.Printf("%v (t=%v, event %d)\n", v, v.At, v.Event)
		}
	}
	for id := raftdef.NodeID(1); id <= 3; id++ {
		see(invariants.Observation{Node: id, Boot: 1, Changed: 1})
	}
	for _, id := range []raftdef.NodeID{1, 3} {
		see(invariants.Observation{
			Node: id, Boot: 1, Role: raftdef.Leader, Term: 1, Vote: id, DurableTerm: 1, DurableVote: id,
		})
	}
	fmt.Println("terms with a leader:", c.Elections())
	// Output:
	// election-safety: n1 and n3 both lead term 1 (t=25ms, event 5)
	// terms with a leader: 1
}
