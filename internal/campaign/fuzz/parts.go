package fuzz

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// part is what a file of results is a part of, and which.
type part struct {
	path string
	// hunt is the header without which part it is.
	hunt  Header
	from  uint64
	shard Shard
	// worlds is how many were played, open that there are more to play.
	worlds uint64
	open   bool
	// skipped is the distance from the first seed of the shard to that of its latest build.
	skipped uint64
}

// newPart says which part a file is; a file whose shard cannot be read is none.
func newPart(path string, r *recorded) (part, error) {
	shard, err := ParseShard(r.header.Shard)
	if err != nil {
		return part{}, fmt.Errorf("%s: shard %q: %w", path, r.header.Shard, err)
	}
	recordsEnd := r.header.Ends || r.totals.Source != "" // a file of the first release does once it is resumed
	p := part{
		path: path, hunt: r.header, from: r.header.From, shard: shard, worlds: r.totals.Next - r.totals.First,
		open: recordsEnd && r.totals.Ended != Done, skipped: r.totals.First * shard.Total,
	}
	p.hunt.Source = cmp.Or(r.totals.Source, r.header.Source)
	p.hunt.From, p.hunt.Shard, p.hunt.Ends = 0, "", false
	return p, nil
}

// shared is the first seed that both have played, and whether there is one. Worlds of the guided strategy are of no seed.
func (p *part) shared(o *part) (uint64, bool) {
	if p.hunt != o.hunt || p.hunt.Strategy == Guided || p.worlds == 0 || o.worlds == 0 {
		return 0, false
	}
	a, b := p.from+p.shard.Index+p.skipped, o.from+o.shard.Index+o.skipped
	if a > b {
		p, o, a, b = o, p, b, a
	}
	// The seeds of either are so many apart; both have a seed in common where their distance is a multiple of what divides both steps, and then
	// again after as many as the least common multiple.
	step, other := p.shard.Total, o.shard.Total
	g := gcd(step, other)
	if (b-a)%g != 0 {
		return 0, false
	}
	// p's seed number k is one of o's where k * step = b - a, modulo other.
	m := other / g
	k := (b - a) / g % m * inverse(step/g%m, m) % m
	if k*step < b-a { // it is before the first of o's
		lcm := step * m
		k += ((b-a-k*step)/lcm + min((b-a-k*step)%lcm, 1)) * m
	}
	if k >= p.worlds || (a+k*step-b)/other >= o.worlds {
		return 0, false
	}
	return a + k*step, true
}

// counted returns the runs that count in p's file: those of p, and each failure that an earlier build has left. failed
// has the indexes of the file's failures, by build.
func (p *part) counted(failed map[string][]uint64) []part {
	all := []part{*p}
	for _, build := range slices.Sorted(maps.Keys(failed)) {
		for _, index := range failed[build] {
			if offset := index * p.shard.Total; offset < p.skipped {
				run := *p
				run.hunt.Source, run.skipped, run.worlds = build, offset, 1
				all = append(all, run)
			}
		}
	}
	return all
}

// disjointParts holds parts without a common seed, grouped by campaign and build. Different shards of one campaign
// cannot overlap, so they are not compared, and merging them takes linear time.
type disjointParts []*partGroup

type partGroup struct {
	all     []part
	byShard map[Shard][]part
}

func (g *partGroup) matches(p *part) bool {
	first := &g.all[0]
	return first.from == p.from && first.shard.Total == p.shard.Total && first.hunt == p.hunt
}

// add adds the parts of one file. It returns an error if the same build has run one of their seeds in another file.
func (d *disjointParts) add(parts []part) error {
	for _, p := range parts {
		if err := d.check(&p); err != nil {
			return err
		}
	}
	for _, p := range parts {
		i := slices.IndexFunc(*d, func(g *partGroup) bool { return g.matches(&p) })
		if i < 0 {
			i, *d = len(*d), append(*d, &partGroup{byShard: map[Shard][]part{}})
		}
		g := (*d)[i]
		g.all, g.byShard[p.shard] = append(g.all, p), append(g.byShard[p.shard], p)
	}
	return nil
}

func (d *disjointParts) check(p *part) error {
	for _, g := range *d {
		others := g.all
		if g.matches(p) {
			others = g.byShard[p.shard]
		} else if others[0].hunt != p.hunt {
			continue
		}
		for _, o := range others {
			if seed, both := p.shared(&o); both {
				return fmt.Errorf("%s and %s both contain seed %d, so its run would count twice", o.path, p.path, seed)
			}
		}
	}
	return nil
}

func gcd(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// inverse is what x has to be multiplied with to make 1 modulo m, where they have no common divisor. m is at most mostShards.
func inverse(x, m uint64) uint64 {
	r, next := int64(m), int64(x)
	t, nextT := int64(0), int64(1)
	for next != 0 {
		q := r / next
		r, next = next, r-q*next
		t, nextT = nextT, t-q*nextT
	}
	if t < 0 {
		t += int64(m)
	}
	return uint64(t)
}

// campaign identifies the campaign that a shard belongs to. Its shards may come from different builds.
func (p *part) campaign() Header {
	h := p.hunt
	h.From, h.Subject, h.Arch, h.Source = p.from, nameOf(h.Subject), "", ""
	return h
}

// missing lists, for each campaign, the shards that have no file: "2/3, 3/3".
func missing(parts []part) []string {
	var out []string
	for k, p := range parts {
		of := func(o part) bool { return o.campaign() == p.campaign() && o.shard.Total == p.shard.Total }
		if slices.ContainsFunc(parts[:k], of) {
			continue
		}
		there := make(map[uint64]bool)
		for _, o := range parts[k:] {
			if of(o) {
				there[o.shard.Index] = true
			}
		}
		var gone []string
		for i := uint64(0); i < p.shard.Total && len(gone) <= mostNamed; i++ {
			if !there[i] {
				gone = append(gone, Shard{i, p.shard.Total}.String())
			}
		}
		if len(gone) > mostNamed {
			gone = append(gone[:mostNamed], "others")
		}
		if len(gone) > 0 {
			out = append(out, strings.Join(gone, ", "))
		}
	}
	return out
}

// unfinished names the parts that were begun and not played to their end.
func unfinished(parts []part) []string {
	var open []string
	for _, p := range parts {
		if p.open || p.worlds == 0 && len(parts) > 1 {
			open = append(open, fmt.Sprintf("shard %v after %d runs (%s)", p.shard, p.worlds, p.path))
		}
	}
	return open
}

// mostNamed is how many missing parts are named.
const mostNamed = 5
