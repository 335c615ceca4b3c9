package sweep

import (
	"cmp"
	"math"
	"strings"
)

// compared reports whether some combination has enough pairs to compare the metric.
func (ch chart) compared() bool {
	for _, d := range ch.measured {
		if d.Difference.hasDirection() {
			return true
		}
	}
	return false
}

// settings names a combination by its short keys and their values, such as "pre_vote=false".
func (ch chart) settings(combination int) string {
	c := ch.Combinations[combination]
	var pairs []string
	for _, s := range c.Settings {
		pairs = append(pairs, shortKey(s.Key)+"="+s.Value)
	}
	return cmp.Or(strings.Join(pairs, ", "), c.Title())
}

// differences has a row for each further combination, with its mean and any interval on an axis whose middle is 0.
func (ch chart) differences() string {
	const rowHeight, middle = 40.0, chartWidth / 2
	reach, bottom := 0.0, plotTop
	for _, d := range ch.measured {
		if diff := d.Difference; diff.hasDirection() {
			reach, bottom = max(reach, math.Abs(diff.Mean)+diff.Margin), bottom+rowHeight
		}
	}
	x := newScale(0, reach, middle, chartWidth-plotLeft)
	end := x.ticks[len(x.ticks)-1]
	var c canvas
	c.heading(ch.title, ch.subject+": difference from "+ch.settings(0))
	for _, tick := range []float64{-end, -end / 2, 0, end / 2, end} {
		c.gridLine(x.at(tick), plotTop, x.at(tick), bottom)
		c.text(x.at(tick), bottom+lineHeight, centered, ch.metric.formatSigned(tick))
	}
	c.add(`<path d="M%.0f %.0fV%.0f" stroke="#57606a"/>`, middle, plotTop, bottom)
	y := plotTop - 12
	for i, d := range ch.measured {
		diff := d.Difference
		if !diff.hasDirection() {
			continue
		}
		y += rowHeight
		color, fill := "#57606a", "#fff"
		if diff.Direction == Lower || diff.Direction == Higher {
			color, fill = colors[0], colors[0]
		}
		cells := d.differenceCells()
		label := ch.settings(i) + ": " + cells[0] + ", " + string(diff.Direction)
		if diff.hasInterval() {
			c.add(`<path d="M%.1f %.0fv8m0 -4H%.1fm0 -4v8" fill="none" stroke="%s" stroke-width="2"/>`,
				x.at(diff.Mean-diff.Margin), y-4, x.at(diff.Mean+diff.Margin), color)
		} else {
			label += ", no interval " + cells[1]
		}
		c.text(12, y-12, "", label)
		c.add(`<circle cx="%.1f" cy="%.0f" r="4" fill="%s" stroke="%s"><title>%s</title></circle>`,
			x.at(diff.Mean), y, fill, color, cells[1])
	}
	c.text(12, bottom+2*lineHeight+4, muted, "mean, with 95% interval")
	return c.image(ch.title, chartWidth, bottom+3*lineHeight)
}
