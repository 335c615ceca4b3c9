package sweep

import (
	"cmp"
	"slices"

	"raftsim/internal/util/lists"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// Value is a measured number or a statistic.
type Value struct {
	Number float64
	// LowerBound reports that the number depends on a run that did not recover.
	LowerBound bool
}

// run is the part of a result that the statistics need.
type run struct {
	scenarios.Measurements
	seed uint64
	// cutShort reports that a failure ended the run before the scenario's duration.
	cutShort bool
	counters []raftdef.Counter
}

// value returns a metric's value, and reports whether the run measured it.
func (r *run) value(m Metric) (Value, bool) {
	name, isCounter := m.counter()
	if !isCounter {
		return m.read(&r.Measurements)
	}
	for _, c := range r.counters {
		if c.Name == name {
			return Value{Number: float64(c.Value)}, true
		}
	}
	return Value{}, false
}

type sample struct {
	Value
	seed uint64
}

// Distribution holds one metric's value in every run. Runs that did not recover rank above all others.
type Distribution struct {
	Metric Metric
	// Unrecovered counts the lower bounds at the end of samples.
	Unrecovered int
	// Difference compares the metric with the first combination's. It is nil if they have no seed in common.
	Difference *Difference
	// samples is sorted and not empty.
	samples []sample
}

func distributions(runs []run) []Distribution {
	var all []Distribution
	var counters []string
	for i := range runs {
		for _, c := range runs[i].counters {
			counters = lists.AppendNew(counters, c.Name)
		}
	}
	for _, m := range withCounters(counters) {
		var exact, open []sample
		measured := false
		for i := range runs {
			r := &runs[i]
			v, ok := r.value(m.Metric)
			measured = measured || ok
			switch {
			case !ok && !r.cutShort && m.byClients(): // no client had a request to send
			case !ok || v.LowerBound || r.cutShort && m.Metric != FirstLeader:
				open = append(open, sample{Value{v.Number, true}, r.seed})
			default:
				exact = append(exact, sample{v, r.seed})
			}
		}
		if measured {
			// Among equal values the lowest seed comes last, and is reported as the worst.
			order := func(a, b sample) int {
				return cmp.Or(cmp.Compare(a.Number, b.Number), cmp.Compare(b.seed, a.seed))
			}
			slices.SortFunc(exact, order)
			slices.SortFunc(open, order)
			all = append(all, Distribution{Metric: m.Metric, Unrecovered: len(open), samples: slices.Concat(exact, open)})
		}
	}
	return all
}

// recovered returns the samples that are exact.
func (d *Distribution) recovered() []sample { return d.samples[:len(d.samples)-d.Unrecovered] }

// Mean counts a run that did not recover with the time that was observed.
func (d *Distribution) Mean() Value {
	sum := 0.0
	for _, s := range d.samples {
		sum += s.Number
	}
	return Value{sum / float64(len(d.samples)), d.Unrecovered > 0}
}

// Quantile returns the nearest-rank quantile for 1 to 1000 thousandths.
func (d *Distribution) Quantile(thousandths int) Value {
	v := d.samples[(len(d.samples)*thousandths+999)/1000-1].Value
	if exact := d.recovered(); v.LowerBound && len(exact) > 0 {
		v.Number = max(v.Number, exact[len(exact)-1].Number)
	}
	return v
}

// Max returns the largest value.
func (d *Distribution) Max() Value { return d.Quantile(1000) }

// WorstSeed returns the seed of the largest value.
func (d *Distribution) WorstSeed() uint64 { return d.samples[len(d.samples)-1].seed }

func (d *Distribution) statistics() []Value {
	return []Value{d.Mean(), d.Quantile(500), d.Quantile(990), d.Quantile(999), d.Max()}
}

// Format formats a statistic, with ">" before a lower bound.
func (d *Distribution) Format(v Value) string {
	if v.LowerBound {
		return ">" + d.Metric.Format(v.Number)
	}
	return d.Metric.Format(v.Number)
}

// Distribution returns the distribution of a metric, or nil if it was not measured.
func (c *Combination) Distribution(m Metric) *Distribution {
	for i := range c.Distributions {
		if c.Distributions[i].Metric == m {
			return &c.Distributions[i]
		}
	}
	return nil
}

// metrics returns all metrics, with the counters that some combination has.
func (s *Sweep) metrics() []titledMetric {
	var counters []string
	for _, c := range s.Combinations {
		for _, d := range c.Distributions {
			if name, isCounter := d.Metric.counter(); isCounter {
				counters = lists.AppendNew(counters, name)
			}
		}
	}
	return withCounters(counters)
}

// MeasuredService reports whether any run has measured an outage or a latency. Costs, such as messages, do not count.
func (c *Combination) MeasuredService() bool {
	return slices.ContainsFunc(metrics, func(m titledMetric) bool { return c.Distribution(m.Metric) != nil })
}

// headline returns the metric that best describes the outages of some combinations, or "" if none was measured.
func headline(combinations ...*Combination) Metric {
	for _, m := range []Metric{Failover, Downtime, LatencyMax, FirstLeader} {
		if occurs(m, combinations) {
			return m
		}
	}
	return ""
}

// occurs reports whether a metric is above 0 in any run.
func occurs(m Metric, combinations []*Combination) bool {
	return slices.ContainsFunc(combinations, func(c *Combination) bool {
		d := c.Distribution(m)
		return d != nil && d.Max() != Value{}
	})
}

// WorstSeed returns the seed with the longest outage.
func (c *Combination) WorstSeed() uint64 {
	if d := c.Distribution(headline(c)); d != nil {
		return d.WorstSeed()
	}
	return c.Seeds[0].First
}
