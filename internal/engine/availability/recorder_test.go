package availability

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/measure"
	"raftsim/raft/raftdef"
)

const second = time.Second

// newRecorder returns the recorder of three nodes, with an election timeout of a second and a grace of 100 ms.
func newRecorder() (*Recorder, *measure.Recorder) {
	meter := &measure.Recorder{}
	return NewRecorder(meter, 3, second, 100*time.Millisecond), meter
}

func request(meter *measure.Recorder, op string, from, to time.Duration, answered bool) {
	meter.Begin(from, 1, op != "get")
	meter.Label(1, op)
	meter.End(to, 1, answered)
}

func summarize(r *Recorder, now time.Duration, run Run) *Summary {
	r.Log(now, false, false, 0)
	s := r.Summarize(now, run)
	r.Complete(s, new(r.meter.Run(now)), run.Seed)
	return s
}

func TestGivingUpDoesNotEndAWait(t *testing.T) {
	r, meter := newRecorder()
	request(meter, "put", 1*second, 2*second, false)
	request(meter, "get", 2*second, 3*second, true)
	request(meter, "put", 4*second, 5*second, true)
	s := summarize(r, 10*second, Run{Seed: 7})
	require.Equal(t, "longest without a write 4s (from t=1s); slowest request 1s (median 1s); "+
		"1 of 3 requests given up", s.String())
	require.Equal(t, Share{Time: 10 * second, Down: 4 * second}, s.Writes)
	require.Equal(t, Share{Time: 10 * second}, s.Reads)
}

func TestUnansweredReadsShowBesideWrites(t *testing.T) {
	r, meter := newRecorder()
	for at := time.Duration(0); at < 6*second; at += second {
		request(meter, "get", at, at+second/2, false)
		request(meter, "put", at+second/2, at+second, true)
	}
	require.Contains(t, summarize(r, 6*second, Run{}).String(),
		"longest without a write 1s (from t=0s); longest without a read 6s (from t=0s to the end or beyond)")
}

func TestOpenWaitNeedsADemandAndAQuorum(t *testing.T) {
	r, meter := newRecorder()
	r.Log(0, true, false, 1)
	r.Quorum(1*second, false)
	r.Quorum(3*second, true)
	request(meter, "put", 1*second, 4*second, false)
	r.Summarize(60*second, Run{})
	require.Contains(t, r.OpenWaits(60*second), OpenWait{Service: Writes, Start: second, From: 3 * second, To: 4 * second})
}

func TestMemberIsBehindOnlyAfterTheGrace(t *testing.T) {
	// The leader commits an entry every 10 ms.
	for behind, want := range map[raftdef.Index][]string{
		10: nil, 30: {"n2 was 40 of 60 entries behind at t=600ms", "n2 ended 30 of 200 entries behind"},
	} {
		r, _ := newRecorder()
		for commit := raftdef.Index(40); commit <= 200; commit += 10 {
			r.Log(time.Duration(commit)*10*time.Millisecond, true, false, commit)
			r.Member(2, commit-behind, commit, func(raftdef.NodeID) bool { return true })
			r.Lag(r.sampledAt, 2, commit-behind, commit)
		}
		require.Equal(t, want, r.Summarize(2*second, Run{}).members())
	}
}

func TestSummaryOfAnOlderReleaseShowsItsLongestWait(t *testing.T) {
	var s Summary
	require.NoError(t, json.Unmarshal([]byte(`{"runs":2,"commits":{"time_ns":60000000000,"down_ns":0},
		"longest_wait":{"for":"write","start_ns":39003250011,"length_ns":1839556840,"seed":1}}`), &s))
	require.Equal(t, "longest without a write 1.84s (from t=39s, seed 1)", s.String())
}

func TestLengthHasThreeDigits(t *testing.T) {
	for d, want := range map[time.Duration]string{
		1234 * time.Microsecond: "1ms", 1954 * time.Millisecond: "1.95s", 24940 * time.Millisecond: "24.9s",
		time.Minute: "60s", 63260 * time.Millisecond: "63s", 119 * second: "119s",
	} {
		require.Equal(t, want, length(d))
	}
}

func TestMergeIgnoresTheOrder(t *testing.T) {
	runs := make([]*Summary, 2)
	for i, services := range [][]Service{{Leader, Commits, Writes}, {Writes}} {
		r, _ := newRecorder()
		runs[i] = summarize(r, 9*second, Run{Seed: uint64(i), Roles: true, Leaders: uint64(i)})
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
