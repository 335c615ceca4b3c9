package fuzz

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// The first seed that two parts have in common is the one that a list of all their seeds finds.
func TestSharedSeeds(t *testing.T) {
	draw := rand.New(rand.NewPCG(1, 2))
	some := func(n int) uint64 { return uint64(draw.IntN(n)) }
	both := 0
	for range 20_000 {
		parts := [2]part{}
		seeds := [2]map[uint64]bool{{}, {}}
		for i := range parts {
			total := 1 + some(12)
			parts[i] = part{from: 1 + some(30), shard: Shard{some(int(total)), total}, worlds: some(20)}
			for k := range parts[i].worlds {
				seeds[i][parts[i].from+parts[i].shard.Index+k*total] = true
			}
		}
		first, found := uint64(0), false
		for seed := uint64(0); seed < 500 && !found; seed++ {
			first, found = seed, seeds[0][seed] && seeds[1][seed]
		}
		got, ok := parts[0].shared(&parts[1])
		require.Equal(t, found, ok, "%+v", parts)
		if found {
			both++
			require.Equal(t, first, got, "%+v", parts)
		}
	}
	require.Greater(t, both, 1000)
}

// A thousand parts of a fleet are told apart at once, whatever their numbers.
func TestSharedSeedsOfAFleet(t *testing.T) {
	a := part{from: 1 << 63, shard: Shard{999_998, 999_999}, worlds: 1 << 40}
	b := part{from: 1 << 62, shard: Shard{0, 1_000_000}, worlds: 1 << 43}
	seed, ok := a.shared(&b)
	require.True(t, ok)
	require.Zero(t, (seed-(1<<62))%1_000_000)
	require.Zero(t, (seed-(1<<63)-999_998)%999_999)
}
