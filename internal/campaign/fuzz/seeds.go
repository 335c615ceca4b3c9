package fuzz

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// SeedRange describes Count seeds, of which First is the lowest and Last the highest.
type SeedRange struct{ First, Last, Count uint64 }

func (r SeedRange) String() string {
	switch {
	case r.Count == 0:
		return "none"
	case r.First == r.Last:
		return fmt.Sprint(r.First)
	case r.Count <= r.Last-r.First:
		return fmt.Sprintf("%d of %d..%d", r.Count, r.First, r.Last)
	}
	return fmt.Sprintf("%d..%d", r.First, r.Last)
}

// seeds returns the seeds of the part's latest build.
func (p *part) seeds() SeedRange {
	if p.worlds == 0 {
		return SeedRange{}
	}
	first := p.from + p.shard.Index + p.skipped
	return SeedRange{First: first, Last: first + (p.worlds-1)*p.shard.Total, Count: p.worlds}
}

// Seeds returns the seeds that this build has run, including those of a resumed file.
func (c *Campaign) Seeds() SeedRange {
	t, o := c.Log.Totals(), &c.Options
	p := part{from: o.From, shard: o.Shard, skipped: t.First * o.Shard.Total, worlds: t.Next - t.First}
	return p.seeds()
}

// NextSeed returns the [Options].From with which the same shard continues after its seeds, and whether a seed remains.
func (c *Campaign) NextSeed() (uint64, bool) {
	o := &c.Options
	distance := c.Log.Totals().Next * o.Shard.Total
	return o.From + distance, distance+o.Shard.Index <= math.MaxUint64-o.From
}

// MergedSeeds returns the seeds of each campaign and build in a report, ordered by their last seed.
func MergedSeeds(r *Report) []SeedRange {
	var ranges []SeedRange
	indexes := map[Header]int{}
	for _, p := range r.parts {
		key, more := p.hunt, p.seeds()
		key.From = p.from
		if more.Count == 0 {
			continue
		}
		if i, ok := indexes[key]; ok {
			old := ranges[i]
			ranges[i] = SeedRange{min(old.First, more.First), max(old.Last, more.Last), old.Count + more.Count}
		} else {
			indexes[key], ranges = len(ranges), append(ranges, more)
		}
	}
	slices.SortFunc(ranges, func(a, b SeedRange) int {
		return cmp.Or(cmp.Compare(a.Last, b.Last), cmp.Compare(a.First, b.First), cmp.Compare(a.Count, b.Count))
	})
	return slices.Compact(ranges)
}

// MergedShards returns the largest number of shards among the campaigns of a report.
func MergedShards(r *Report) (total uint64) {
	for _, p := range r.parts {
		total = max(total, p.shard.Total)
	}
	return total
}
