package integration_test

import "testing"

// A leader that is asked to leave counts on the others from then on, one of whom has not heard of it since it was elected. It has a majority's time
// to hear of them.
func TestALeaderThatLeavesIsNotWithoutAMajority(t *testing.T) {
	isLegal(t, 1, 100, `
duration: 1s
cluster: {nodes: 3, check_quorum: true}
clients: {count: 1, rate: 60/s}
timeline:
  - during: 0s..1s
    cut: {from: leader, to: follower}
  - at: 760ms
    remove: leader
expect:
  - always: safety
`)
}
