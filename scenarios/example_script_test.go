package scenarios_test

import (
	"fmt"
	"time"

	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// A Script injects faults and makes assertions in Go. In a test, pass the same options to suite.Scenario.
func ExampleOptions_script() {
	script := func(r *scenarios.Run) {
		var isolated raftdef.NodeID
		r.At(time.Second, func() {
			isolated = r.Leader()
			r.World().Partition([][]raftdef.NodeID{{isolated}})
		})
		r.At(3*time.Second, func() {
			if leader := r.Leader(); leader == raftdef.None || leader == isolated {
				r.Failf("no node has replaced %v", isolated)
			}
			r.World().Heal()
		})
	}
	f, err := scenarios.Parse("failover.yaml", []byte("name: failover\nduration: 4s"))
	if err != nil {
		fmt.Println(err)
		return
	}
	result := f.Run(1, scenarios.Options{Script: script})
	fmt.Println(result.Line())
	// Output: pass
}
