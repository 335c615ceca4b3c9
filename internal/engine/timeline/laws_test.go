package timeline_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/fault"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// This file checks the laws of the simulator's model on generated timelines with overlapping entries.

const lawSeeds = 60

type linkEnds struct {
	from, to raftdef.NodeID
	client   sim.ClientID
}

type delivery struct {
	linkEnds
	sent, at time.Duration
	size     int
}

// deliveries runs a timeline under load, and also returns the indexes of the entries that had no effect.
func deliveries(t *testing.T, seed uint64, network string, entries []string) (all []delivery, futile []int) {
	text := "duration: 2s\nclients: {count: 4, rate: 50/s, value_size: 1KiB}\nnetwork: {" + network + "}\n" +
		"timeline: [" + strings.Join(entries, ", ") + "]"
	times := map[sim.EventID]time.Duration{}
	trace := func(e *sim.Event) {
		times[e.ID] = e.At
		d := delivery{linkEnds: linkEnds{e.From, e.Node, e.Client}, sent: times[e.Cause], at: e.At}
		if e.Kind == sim.EventMessage {
			d.size = e.Message.Size()
		}
		if e.Kind == sim.EventMessage || e.Kind == sim.EventRequest || e.Kind == sim.EventAnswer {
			all = append(all, d)
		}
	}
	atEnd := func(r *scenarios.Run) {
		for _, f := range r.World().Faults().All() {
			if f.Origin == fault.Timeline && f.Effects == 0 {
				futile = append(futile, f.Entry)
			}
		}
	}
	options := scenarios.Options{Trace: trace, AtEnd: atEnd, Blind: true, StopAt: 1900 * time.Millisecond}
	scenariotest.Parse(t, text).Run(seed, options)
	require.NotEmpty(t, all, text)
	return all, futile
}

// overlapping gives each of six random actions a window. One in three is too short for most traffic.
func overlapping(r *rand.Rand, actions ...string) (entries []string) {
	for range 6 {
		start, length := 300_000+r.IntN(700_000), 1+r.IntN([]int{500, 800_000, 800_000}[r.IntN(3)])
		entries = append(entries, fmt.Sprintf("{during: %dus..%dus, %s}", start, start+length, actions[r.IntN(len(actions))]))
	}
	slices.Sort(entries) // by their start, as the record numbers them
	return entries
}

func TestLinksKeepTheirOrderAndBandwidth(t *testing.T) {
	const network = "bandwidth: 32KiB/s, tail: {share: 5%, delay: 10ms..90ms}"
	for seed := range uint64(lawSeeds) {
		entries := overlapping(rand.New(rand.NewPCG(seed, 0)),
			"network: {bandwidth: 8KiB/s}", "network: {bandwidth: 24KiB/s}, on: n1", "network: {loss: 5%}",
			"network: {loss: 50%, above: 1KiB}", "network: {latency: 9ms..10ms}", "hold: {from: n1, to: n2}",
			"pause: n2", "crash: n3", "partition: [[n1], [n2, n3]]")
		all, _ := deliveries(t, seed, network, entries)
		// busy is the earliest time by which a link can have carried its deliveries so far.
		newest, busy := map[linkEnds]time.Duration{}, map[linkEnds]time.Duration{}
		for _, d := range all {
			require.GreaterOrEqual(t, d.sent, newest[d.linkEnds], "overtaken: seed %d, %v", seed, entries)
			newest[d.linkEnds] = d.sent
			busy[d.linkEnds] = max(busy[d.linkEnds], d.sent) + time.Duration(d.size)*time.Second/(32<<10)
			require.GreaterOrEqual(t, d.at, busy[d.linkEnds], "too early: seed %d, %v", seed, entries)
		}
	}
}

// An entry's chances are either certain or tiny here. With any other, the numbers that an earlier entry has drawn for
// the same chance would decide which messages it hits.
func TestEntryWithoutEffectChangesNoDelivery(t *testing.T) {
	networks := []string{"latency: 1ms..10ms", "bandwidth: 32KiB/s", "tail: {share: 100%, delay: 30ms}", "loss: 5%"}
	actions := [][]string{{
		"network: {loss: 0.0001%}", "network: {duplicate: 0.0001%}", "network: {reorder: 0.0001%}",
		"network: {loss: 100%, messages: InstallSnapshot}", "network: {tail: {share: 0.0001%, delay: 1s}}",
		"network: {tail: {share: 100%, delay: 80ms}}", "network: {latency: 20ms}", "network: {latency: 60ms}",
		"network: {latency: 1ms}", "network: {bandwidth: 8KiB/s}", "network: {bandwidth: 16KiB/s}",
		"hold: {from: n1, to: n2}", "partition: [[n1], [n2, n3]]", "pause: n2",
	}, {
		"disk: {sync: 20ms}", "disk: {order: any}", "disk: {unsynced: lost}", "disk: full, on: n2", "disk: {fail: rename}",
		"disk: full", "disk: full", "disk: {crash: 1}",
		"disk: {sync: lies}", "clock: {drift: 7%}, on: n2", "clock: {drift: -13%}, on: n2", "clock: {offset: 1s}, on: n2",
		"timers: {late: 1ms..9ms}, on: n2", "crash: n2", "crash: n2", "pause: n2",
	}}
	compared := 0
	for seed := range uint64(lawSeeds) {
		r := rand.New(rand.NewPCG(seed, 0))
		network, entries := networks[r.IntN(len(networks))], overlapping(r, actions[seed%2]...)
		compared += checkFutileEntries(t, seed, network, entries)
	}
	require.Greater(t, compared, lawSeeds/2)
}

// These overlaps are too rare among the generated ones.
func TestRareOverlapsAreCredited(t *testing.T) {
	for _, c := range [][]string{
		{"loss: 50%", "{during: 500ms..1s, network: {loss: 0.0001%}}"},
		{"tail: {share: 50%, delay: 9ms}", "{during: 500ms..1s, network: {tail: {share: 0.0001%, delay: 9ms}}}"},
		{"bandwidth: 16KiB/s", "{during: 1s..1000001us, network: {bandwidth: 1KiB/s}}"},
		{"", "{during: 100ms..1s, disk: full}", "{during: 999ms..1500ms, disk: full}"},
		{"", "{during: 500ms..700ms, network: {tail: {share: 100%, delay: 1s}}}",
			"{during: 600ms..1850ms, network: {tail: {share: 0.0001%, delay: 1s}}}"},
	} {
		for seed := range uint64(3) {
			checkFutileEntries(t, seed, c[0], c[1:])
		}
	}
}

// checkFutileEntries repeats a run without each entry that had no effect, and returns their number.
func checkFutileEntries(t *testing.T, seed uint64, network string, entries []string) int {
	with, futile := deliveries(t, seed, network, entries)
	for _, i := range futile {
		without, _ := deliveries(t, seed, network, slices.Delete(slices.Clone(entries), i, i+1))
		require.True(t, slices.Equal(with, without), "seed %d, network {%s}: entry %d of %v", seed, network, i, entries)
	}
	return len(futile)
}
