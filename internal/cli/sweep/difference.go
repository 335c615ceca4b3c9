package sweep

import (
	"fmt"
	"math"
	"strings"
)

const (
	// falseAlarms is the accepted share of the sweeps of equivalent combinations that call any metric different.
	falseAlarms = 0.05
	// minPairs is the fewest seeds that give a direction. Fewer counts are too often all off by the same amount.
	minPairs = 10
	// manyPairs is the number of varying pairs that gives an interval however many other pairs agree.
	manyPairs = 100
)

// Direction is the conclusion from a [Difference].
type Direction string

// The directions, as JSON and CSV name them.
const (
	Lower  Direction = "lower"
	Higher Direction = "higher"
	// Unclear means that the mean is within the margin of 0.
	Unclear Direction = "unclear"
	// Unknown means that the seeds are too few, or that lower bounds could change the conclusion.
	Unknown Direction = "unknown"
)

// Difference is the mean by which a metric exceeds that of the first combination with the same seed.
type Difference struct {
	// Differing counts the pairs whose difference is not 0, and alike those with the most common difference.
	Pairs, Differing, alike int
	// Base is the first combination's mean over those seeds.
	Base, Mean float64
	// Margin is half the width of the confidence interval. It needs hasDirection, and the text also hasInterval.
	Margin    float64
	Direction Direction
}

func (d *Difference) hasDirection() bool { return d != nil && d.Pairs >= minPairs }

// hasInterval reports whether enough pairs vary for a t interval. If most have the same difference, the mean depends on
// rare runs, and a sample that lacks the largest of those has a narrow interval around the wrong value.
func (d *Difference) hasInterval() bool {
	return d != nil && d.Pairs-d.alike >= max(minPairs, min(d.Pairs/2, manyPairs))
}

// Compare sets the differences of a combination that has run. The intervals of the whole sweep hold together
// (Bonferroni), because among a dozen separate ones, chance alone would often put one beside 0.
func (s *Sweep) Compare(c *Combination) {
	first := s.Combinations[0]
	if c == first {
		return
	}
	risk := falseAlarms / float64(len(c.Distributions)*(len(s.Combinations)-1))
	for i := range c.Distributions {
		d := &c.Distributions[i]
		if base := first.Distribution(d.Metric); base != nil {
			d.Difference = difference(base.samples, d.samples, risk)
		}
	}
}

// difference pairs the samples by seed. If it has an interval, that misses the true mean with the probability risk.
func difference(base, other []sample, risk float64) *Difference {
	bySeed := make(map[uint64]Value, len(base))
	for _, s := range base {
		bySeed[s.seed] = s.Value
	}
	d := &Difference{Direction: Unknown}
	var squares float64
	var baseOpen, otherOpen bool
	counts := map[float64]int{}
	for _, s := range other {
		b, paired := bySeed[s.seed]
		if !paired {
			continue
		}
		delete(bySeed, s.seed) // a repeated seed is no further evidence
		baseOpen, otherOpen = baseOpen || b.LowerBound, otherOpen || s.LowerBound
		d.Pairs++
		by := rounded(s.Number - b.Number)
		counts[by]++
		d.alike = max(d.alike, counts[by])
		n, step := float64(d.Pairs), s.Number-b.Number-d.Mean // Welford's method
		d.Base += (b.Number - d.Base) / n
		d.Mean += step / n
		squares += step * step * (n - 1) / n
	}
	if d.Pairs == 0 {
		return nil
	}
	d.Mean, d.Differing = rounded(d.Mean), d.Pairs-counts[0]
	if !d.hasDirection() {
		return d
	}
	n := float64(d.Pairs)
	d.Margin = rounded(studentBound(d.Pairs-1, risk) * math.Sqrt(squares/(n-1)/n))
	// A lower bound can show that its own side is higher, but never that it is lower.
	switch {
	case d.Mean > d.Margin && !baseOpen:
		d.Direction = Higher
	case d.Mean < -d.Margin && !otherOpen:
		d.Direction = Lower
	case !baseOpen && !otherOpen:
		d.Direction = Unclear
	}
	return d
}

// studentBound returns the t for which Student's distribution has the probability risk outside -t..t.
func studentBound(degrees int, risk float64) float64 {
	degrees = min(degrees, 1000) // more would narrow the bound by less than 1%
	low, high := 0.0, math.Pi/2
	for range 50 {
		if angle := (low + high) / 2; 1-studentWithin(degrees, angle) > risk {
			low = angle
		} else {
			high = angle
		}
	}
	return math.Sqrt(float64(degrees)) * math.Tan(high)
}

// studentWithin returns the probability of -t..t, where t is sqrt(degrees) * tan(angle). For whole degrees of freedom,
// that is a finite series in the angle's cosine.
func studentWithin(degrees int, angle float64) float64 {
	sin, cos := math.Sincos(angle)
	sum, term := 0.0, 1.0
	for k := degrees % 2; k <= degrees-2; k += 2 {
		sum += term
		term *= cos * cos * float64(k+1) / float64(k+2)
	}
	if degrees%2 == 0 {
		return sin * sum
	}
	return 2 / math.Pi * (angle + sin*cos*sum)
}

// differenceCells formats the difference, and its interval or else the number of pairs that differ.
func (d *Distribution) differenceCells() []string {
	diff, signed := d.Difference, d.Metric.formatSigned
	if diff == nil {
		return []string{unmeasured, unmeasured}
	}
	interval := fmt.Sprintf("(%d of %d pairs differ)", diff.Differing, diff.Pairs)
	if diff.hasInterval() {
		interval = signed(diff.Mean-diff.Margin) + ".." + signed(diff.Mean+diff.Margin)
	}
	return []string{signed(diff.Mean), interval}
}

// change formats the difference as a share of the first combination's mean, unless that is 0.
func (d *Distribution) change() string {
	if d.Difference.Base == 0 {
		return d.Metric.formatSigned(d.Difference.Mean)
	}
	percent := 100 * d.Difference.Mean / d.Difference.Base
	if math.Abs(percent) < 10 {
		return fmt.Sprintf("%+.2g%%", percent)
	}
	return fmt.Sprintf("%+.0f%%", percent)
}

// Comparisons returns the lines that say how each further combination differs from the first.
func (s *Sweep) Comparisons() (lines []string) {
	first := s.Combinations[0]
	for _, c := range s.Started() {
		if c == first {
			continue
		}
		lines = append(lines, c.Title()+" against "+first.Title()+":")
		for _, line := range c.conclusions() {
			lines = append(lines, "  "+line)
		}
	}
	return lines
}

func (c *Combination) conclusions() (lines []string) {
	names := map[Direction][]string{}
	for _, d := range c.Distributions {
		if !d.Difference.hasDirection() {
			continue
		}
		name, direction := d.Metric.Name(), d.Difference.Direction
		if direction == Lower || direction == Higher {
			name += " " + d.change()
		}
		names[direction] = append(names[direction], name)
	}
	if len(names) == 0 {
		return []string{fmt.Sprintf("too few seeds in common to compare; run at least %d with --seeds", minPairs)}
	}
	add := func(title string, direction Direction) {
		if len(names[direction]) > 0 {
			lines = append(lines, title+strings.Join(names[direction], ", "))
		}
	}
	add("lower:  ", Lower)
	add("higher: ", Higher)
	if len(lines) == 0 && len(names[Unclear]) > 0 {
		lines = append(lines, "no clear difference")
	}
	add("unknown, because some runs started late or never recovered: ", Unknown)
	return lines
}
