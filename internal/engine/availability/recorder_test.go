package availability

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
)

const second = time.Second

func TestGivingUpDoesNotEndAWait(t *testing.T) {
	r := NewRecorder(3, second)
	r.Begin(1*second, 0, kv.Put)
	r.End(2*second, 0, false)
	r.Begin(2*second, 0, kv.Open)
	r.Begin(3*second, 0, kv.Get)
	r.End(3*second, 0, true)
	r.Begin(4*second, 0, kv.Put)
	r.End(5*second, 0, true)
	require.Equal(t,
		"writes 60% of the time, reads 100%; longest wait 4s for a write (from 1s, seed 7); 2 of 3 answered (mean 1s)",
		r.Summarize(10*second, Run{Seed: 7}).String())
}

func TestOpenWaitNeedsADemandAndAQuorum(t *testing.T) {
	r := NewRecorder(3, second)
	r.Log(0, true, false, 1)
	r.Begin(1*second, 0, kv.Put)
	r.Quorum(1*second, false)
	r.Quorum(3*second, true)
	r.End(4*second, 0, false)
	require.Contains(t, r.OpenWaits(60*second), OpenWait{Service: Writes, Start: second, From: 3 * second, To: 4 * second})
}

func TestMergeIgnoresTheOrder(t *testing.T) {
	runs := make([]*Summary, 2)
	for i, services := range [][]Service{{Leader, Commits, Writes}, {Writes}} {
		runs[i] = NewRecorder(3, second).Summarize(9*second, Run{Seed: uint64(i), Roles: true, Leaders: uint64(i)})
		runs[i].Outage = Outage{Runs: 1, Services: services, From: time.Duration(i) * second, To: 9 * second}
	}
	var forward, backward Summary
	for i := range runs {
		forward.Merge(runs[i])
		backward.Merge(runs[1-i])
	}
	require.Equal(t, forward, backward)
	require.Contains(t, forward.Outage.Remedy(2), `{during: 1s..9s, downtime: ">= 8s"}`)
	require.Contains(t, forward.Outage.Remedy(3), "liveness")
}
