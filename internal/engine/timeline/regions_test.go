package timeline_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// inRegions has a leader n1 that never changes, since it campaigns first. Every client turns to it.
const inRegions = `
duration: 4s
cluster: {nodes: 5, election_timeout: 300ms..400ms, pre_vote: true}
network:
  latency: 1ms
  regions: {east: [n1, n2, c1], west: [n3, n4, c2], eu: [n5, c3], ap: [c4]}
  links:
    - {between: [east, west], latency: 10ms}
    - {between: [east, eu], latency: 20ms}
    - {between: [ap, rest], latency: 30ms}
    - {between: [n4, all], latency: 15ms}
clients: {count: 4, rate: 5/s, timeout: 200ms, mix: {put: 100%}}
timeline:
  - {at: 0s, timeouts: {election: 800ms}, on: [n2, n3, n4, n5]}
`

// hop is a request to n1, or an answer from it, that has arrived.
type hop struct {
	client        int
	isAnswer      bool
	sent, arrived time.Duration
}

type hops []hop

func runWithHops(t *testing.T, f scenarios.File) (all hops, fingerprint uint64) {
	times := map[sim.EventID]time.Duration{}
	r := f.Run(1, scenarios.Options{Trace: func(e *sim.Event) {
		if _, seen := times[e.ID]; !seen {
			times[e.ID] = e.At
		}
		if (e.Kind == sim.EventRequest && e.Node == 1) || (e.Kind == sim.EventAnswer && e.From == 1) {
			all = append(all, hop{int(e.Client), e.Kind == sim.EventAnswer, times[e.Cause], e.At})
		}
	}})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	return all, r.Fingerprint
}

// roundTrips returns the last round trip between each client and n1 in a period, in milliseconds, or 0.
func (all hops) roundTrips(clients int, from, to time.Duration) []int64 {
	requests, answers := make([]int64, clients), make([]int64, clients)
	for _, h := range all {
		switch {
		case h.client > clients || h.sent < from || h.arrived >= to:
		case h.isAnswer:
			answers[h.client-1] = (h.arrived - h.sent).Milliseconds()
		default:
			requests[h.client-1] = (h.arrived - h.sent).Milliseconds()
		}
	}
	for i := range requests {
		requests[i] += answers[i]
	}
	return requests
}

func TestClientsShareOnlyTheFaultsOfTheirWholeRegion(t *testing.T) {
	usual := []int64{2, 20, 40, 60}
	for fault, want := range map[string][]int64{
		"crash: n3":                                    usual,
		"crash: region(eu)":                            usual,
		"partition: [[n3], rest]":                      usual,
		"partition: [[n2], rest]":                      usual,
		"cut: {from: n3, to: all}":                     usual,
		"network: {loss: 100%}, on: n3":                usual,
		"network: {loss: 100%, from: n2, to: n1}":      usual,
		"partition: [[region(west)], rest]":            {2, 0, 40, 60},
		"partition: [[region(ap)], rest]":              {2, 20, 40, 0},
		"partition: [[region(eu), c1], rest]":          {0, 20, 0, 60},
		"partition: [[n5, region(ap)], rest]":          {2, 20, 0, 0},
		"partition: [[n5], [rest, clients]]":           usual,
		"partition: [[n1, n2, n3], [n3, n4, n5]]":      {2, 20, 0, 60},
		"partition: [[n1, n2, n3], rest]":              {2, 20, 0, 0},
		"cut: {from: region(west), to: n1}":            {2, 0, 40, 60},
		"cut: {from: n1, to: region(eu)}":              {2, 20, 0, 60},
		"network: {loss: 100%}, on: region(west)":      {2, 0, 40, 60},
		"network: {latency: 25ms}, on: region(eu)":     {2, 20, 50, 60},
		"network: {latency: 35ms, from: n1, to: rest}": {2, 45, 55, 65},
		"network: {latency: 35ms, from: n1, to: n2}":   usual,
		"cut: {from: region(east), to: rest}":          {2, 0, 0, 0},
		"network: {latency: 25ms}":                     {50, 50, 50, 50},
		"network: {latency: 35ms, from: all, to: n1}":  {36, 45, 55, 65},
	} {
		f := scenariotest.Parse(t, inRegions+"  - {during: 1s..2500ms, "+fault+"}")
		all, fingerprint := runWithHops(t, f)
		require.Equal(t, want, all.roundTrips(4, time.Second, 2500*time.Millisecond), fault)
		require.Equal(t, usual, all.roundTrips(4, 2500*time.Millisecond, 4*time.Second), "after "+fault)

		formatted, err := scenarios.Parse("formatted.yaml", script.Format(f.Scenario))
		require.NoError(t, err, fault)
		require.Equal(t, fingerprint, formatted.Run(1, scenarios.Options{}).Fingerprint, fault)
	}
}

func TestLinksOfSingleNodesCarryTheClientsOfTheirRegion(t *testing.T) {
	text := strings.Replace(inRegions, "{between: [east, west], latency: 10ms}",
		"{between: [n1, n3], latency: 18ms}\n    - {between: [n2, n3], latency: 12ms}", 1)
	all, _ := runWithHops(t, scenariotest.Parse(t, text))
	require.Equal(t, []int64{2, 30, 40, 60}, all.roundTrips(4, time.Second, 4*time.Second), "c2 is as close as n4")
}

func TestSlowLinkOfOneNodeSparesTheClientsOfItsRegion(t *testing.T) {
	for _, slow := range []string{"tail: {share: 100%, delay: 50ms}", "bandwidth: 4KiB/s"} {
		text := strings.Replace(inRegions, "{between: [n4, all], latency: 15ms}", "{between: [n3, n1], "+slow+"}", 1)
		all, _ := runWithHops(t, scenariotest.Parse(t, text))
		require.Equal(t, []int64{2, 20, 40, 60}, all.roundTrips(4, time.Second, 4*time.Second), slow)
	}
}

func TestBurstsTakeTheRegionsInTurn(t *testing.T) {
	all, _ := runWithHops(t, scenariotest.Parse(t, inRegions+`
  - {at: 1s, burst: {requests: 8}}
  - {during: 2500ms..4s, partition: [[region(west)], rest]}
  - {at: 2600ms, burst: {requests: 8}}`))
	require.Equal(t, slices.Repeat([]int64{2, 20, 40, 60}, 3), all.roundTrips(12, time.Second, 2500*time.Millisecond))
	require.Equal(t, slices.Repeat([]int64{2, 0, 40, 60}, 3), all.roundTrips(12, 2500*time.Millisecond, 4*time.Second))
}

func TestLatencyOfChosenClients(t *testing.T) {
	seen := map[time.Duration]bool{}
	for on, client := range map[string]uint64{"c1": 1, "region(west)": 2, "c3": 3, "region(ap)": 4} {
		expect := fmt.Sprintf(`expect: {during: 2s..3s, on: %s, latency: "< 1s"}`, on)
		r := scenariotest.Play(t, inRegions+expect, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		var slowest time.Duration
		for _, op := range r.History.Operations() {
			if op.Client == client && op.Return >= 2*time.Second && op.Call < 3*time.Second {
				slowest = max(slowest, op.Return-max(op.Call, 2*time.Second))
			}
		}
		require.EqualValues(t, slowest, r.Readings[0].Value, on)
		seen[slowest] = true
	}
	require.Len(t, seen, 4)
}

// twoSites has a large site with the leader, which is cut off, and a client at the other.
const twoSites = `
start: ready
duration: 6s
cluster: {nodes: 9, election_timeout: 1s..1500ms, pre_vote: true, check_quorum: true}
network:
  regions: {a: [n1, n2, n3, n4, c1], b: [n5, n6, n7, n8, n9, c2]}
  links: [{between: [a, b], latency: 5ms}]
clients: {count: 2, timeout: 1s, mix: {put: 100%}}
timeline: [{at: 0s, transfer: n1}, {during: 1s..6s, partition: [[region(a)], rest]}]
`

func TestDowntimeOfARegionWhoseClientTriesItsOwnNodesFirst(t *testing.T) {
	for seed := range uint64(5) {
		var first raftdef.NodeID
		r := scenariotest.Parse(t, twoSites+`expect: {downtime: "< 4500ms", on: region(b)}`).Run(seed, scenarios.Options{
			Trace: func(e *sim.Event) {
				if e.Kind == sim.EventRequest && e.Client == 2 {
					first = cmp.Or(first, e.Node)
				}
			},
		})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.GreaterOrEqual(t, first, raftdef.NodeID(5))
		r = scenariotest.Parse(t, twoSites+`expect: {downtime: "< 4500ms", on: region(a)}`).Run(seed, scenarios.Options{})
		require.Equal(t, "timing/downtime", r.ID, r.Line())
	}
}
