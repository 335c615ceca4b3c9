package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Plot is a standalone SVG image. Name suits a file name.
type Plot struct{ Name, SVG string }

// Section is a group of plots of one kind.
type Section struct {
	Title, About string
	Plots        []Plot
}

// chart is the data of one metric's plots.
type chart struct {
	*Sweep
	metric         Metric
	title, subject string
}

// Plots draws every metric that is above 0 in some run.
func (s *Sweep) Plots(p Program) []Section {
	means := Section{Title: "Trade-off", About: "The mean over all seeds. A hollow point is a lower bound."}
	differences := Section{
		Title: "Differences",
		About: "The mean difference from the first combination, paired by seed. A filled point is a clear difference.",
	}
	cdfs := Section{
		Title: "Distributions",
		About: "The share of runs at or below each value. A curve stays below 100% if some runs never recovered.",
	}
	heat := Section{Title: "Heat maps", About: "Darker is worse."}
	subject := cmp.Or(p.Subject, "built-in core")
	if p.Variant != nil {
		subject += ", variant " + p.Variant.Name
	}
	if len(s.Axes) == 2 {
		ch := chart{Sweep: s, title: "Pass rate", subject: subject}
		heat.Plots = append(heat.Plots, Plot{"pass_rate-heat", ch.heatMap("share of runs", passRateCell)})
	}
	for _, m := range s.metrics() {
		if !occurs(m.Metric, s.Combinations) {
			continue
		}
		ch := chart{s, m.Metric, m.about, subject}
		if ch.compared() {
			differences.Plots = append(differences.Plots, Plot{m.Name() + "-difference", ch.differences()})
		}
		cdfs.Plots = append(cdfs.Plots, Plot{m.Name() + "-cdf", ch.cdf()})
		if len(s.Axes) > 0 && len(s.Axes[0].Steps) > 1 &&
			(m.Metric == headline(s.Combinations...) || slices.Contains(tradeOff, m.Metric)) {
			means.Plots = append(means.Plots, Plot{m.Name() + "-mean", ch.means()})
		}
		if len(s.Axes) == 2 {
			heat.Plots = append(heat.Plots, Plot{m.Name() + "-heat", ch.heatMap("mean, with p99 below", ch.meanCell)})
		}
	}
	return slices.DeleteFunc([]Section{means, differences, cdfs, heat}, func(s Section) bool { return len(s.Plots) == 0 })
}

var tradeOff = []Metric{Elections, Downtime, LatencyP99}

// measured iterates over the combinations that measured the metric, by index.
func (ch chart) measured(yield func(int, *Distribution) bool) {
	for i, c := range ch.Combinations {
		if d := c.Distribution(ch.metric); d != nil && !yield(i, d) {
			return
		}
	}
}

// series returns the number of combinations for each value of the first axis.
func (ch chart) series() int {
	if len(ch.Axes) == 0 {
		return 1
	}
	return len(ch.Combinations) / len(ch.Axes[0].Steps)
}

func (ch chart) cdf() string {
	low, high := math.Inf(1), 0.0
	for _, d := range ch.measured {
		if exact := d.recovered(); len(exact) > 0 {
			low, high = min(low, exact[0].Number), max(high, exact[len(exact)-1].Number)
		}
	}
	if !ch.metric.isDuration() {
		high = max(high, 4) // keeps the ticks whole
	}
	x, y := newScale(low, high, plotLeft, plotRight), newScale(0, 100, plotBottom, plotTop)
	var c canvas
	c.heading(ch.title, ch.subject+": cumulative share of runs"+x.note())
	c.yAxis(y, func(v float64) string { return fmt.Sprintf("%.0f%%", v) })
	for _, tick := range x.ticks {
		c.gridLine(x.at(tick), plotTop, x.at(tick), plotBottom)
		c.text(x.at(tick), plotBottom+lineHeight, centered, ch.metric.Format(tick))
	}
	var legend []legendItem
	for i, d := range ch.measured {
		item := legendItem{nthPen(i), ch.Label(ch.Combinations[i])}
		if n := ch.series(); n <= len(dashes) && len(ch.Combinations)/n <= len(colors) {
			item.pen = pen{color: i / n, dash: i % n}
		}
		if d.Unrecovered > 0 {
			item.label += fmt.Sprintf(" (%d never recovered)", d.Unrecovered)
		}
		c.curve(cdfPath(d, x, y), item.pen, item.label)
		legend = append(legend, item)
	}
	c.text(plotLeft, plotBottom+42, muted, ch.keys())
	return c.image(ch.title, chartWidth, c.legend(plotBottom+42+lineHeight, legend))
}

// cdfPath returns a step curve with at most one step per pixel, so that its size does not depend on the seeds.
func cdfPath(d *Distribution, x, y scale) string {
	exact := d.recovered()
	column := func(i int) float64 { return math.Round(x.at(exact[i].Number)) }
	start := x.from
	if len(exact) > 0 {
		start = column(0)
	}
	path := fmt.Appendf(nil, "M%.0f %.0f", start, y.at(0))
	for i := range exact {
		if i == len(exact)-1 || column(i) != column(i+1) {
			path = fmt.Appendf(path, "H%.0fV%.1f", column(i), y.at(100*float64(i+1)/float64(len(d.samples))))
		}
	}
	if d.Unrecovered > 0 {
		path = fmt.Appendf(path, "H%.0f", x.to)
	}
	return string(path)
}

// means plots the mean over the first axis, with a line for each combination of the other axes.
func (ch chart) means() string {
	low, high := math.Inf(1), 0.0
	for _, d := range ch.measured {
		low, high = min(low, d.Mean().Number), max(high, d.Mean().Number)
	}
	axis, y := ch.Axes[0], newScale(low, high, plotBottom, plotTop)
	slot := (plotRight - plotLeft) / float64(len(axis.Steps))
	x := func(step int) float64 { return plotLeft + (float64(step)+0.5)*slot }
	var c canvas
	c.heading(ch.title, ch.subject+": mean per run, by "+shortKey(axis.Keys[0])+y.note())
	c.yAxis(y, ch.metric.Format)
	// Labels that are wider than their slot alternate between several rows.
	rows := 1
	for _, values := range axis.Steps {
		rows = max(rows, int(math.Ceil(textWidth(values[0])/slot)))
	}
	for step, values := range axis.Steps {
		c.gridLine(x(step), plotTop, x(step), plotBottom+4+float64(step%rows)*lineHeight)
		c.text(x(step), plotBottom+float64(1+step%rows)*lineHeight, centered, values[0])
	}
	points := make([][]string, ch.series())
	var marks canvas
	for i, d := range ch.measured {
		step, n, mean := i/len(points), i%len(points), d.Mean()
		points[n] = append(points[n], fmt.Sprintf("%.1f %.1f", x(step), y.at(mean.Number)))
		color := colors[nthPen(n).color]
		fill := color
		if mean.LowerBound {
			fill = "#fff"
		}
		marks.add(`<circle cx="%.1f" cy="%.1f" r="4" fill="%s" stroke="%s"><title>%s</title></circle>`,
			x(step), y.at(mean.Number), fill, color, d.Format(mean))
	}
	var legend []legendItem
	for n, line := range points {
		var others []string
		for _, s := range ch.Combinations[n].Settings[len(axis.Keys):] {
			others = append(others, shortKey(s.Key)+"="+s.Value)
		}
		item := legendItem{nthPen(n), strings.Join(others, ", ")}
		if len(line) > 0 {
			c.curve("M"+strings.Join(line, "L"), item.pen, item.label)
		}
		if len(others) > 0 {
			legend = append(legend, item)
		}
	}
	c.elements = append(c.elements, marks.elements...)
	return c.image(ch.title, chartWidth, c.legend(plotBottom+26+float64(rows)*lineHeight, legend))
}

// cell is a field of a heat map. A higher heat is darker.
type cell struct {
	heat         float64
	text, detail string
}

func passRateCell(c *Combination) cell {
	return cell{1 - c.PassRate(), c.Passed(), fmt.Sprintf("of %d", c.Runs)}
}

func (ch chart) meanCell(c *Combination) cell {
	d := c.Distribution(ch.metric)
	if d == nil {
		return cell{text: "-"}
	}
	return cell{d.Mean().Number, d.Format(d.Mean()), d.cells()[slices.Index(statisticTitles, "p99")]}
}

// heatMap has a row for each value of the first axis, and a column for each value of the second.
func (ch chart) heatMap(subtitle string, fill func(*Combination) cell) string {
	const top, height, margin = 88.0, 42.0, 12.0
	rows, columns := ch.Axes[0], ch.Axes[1]
	widest := func(a Axis) (width float64) {
		for step := range a.Steps {
			width = max(width, textWidth(a.Label(step)))
		}
		return width
	}
	count := float64(len(columns.Steps))
	left := max(widest(rows), textWidth(shortKey(rows.Keys[0]))) + 2*margin
	width := max(widest(columns)+margin, 64, (chartWidth-left-margin)/count)
	var c canvas
	c.heading(ch.title, ch.subject+": "+subtitle)
	c.text(left-8, top-8, toRight+" "+muted, shortKey(rows.Keys[0]))
	c.text(left+width*count/2, top-8-lineHeight, centered+" "+muted, columns.Name())
	for step := range rows.Steps {
		c.text(left-8, top+(float64(step)+0.6)*height, toRight, rows.Label(step))
	}
	for step := range columns.Steps {
		c.text(left+(float64(step)+0.5)*width, top-8, centered, columns.Label(step))
	}
	hottest := math.SmallestNonzeroFloat64
	for _, combination := range ch.Started() {
		hottest = max(hottest, fill(combination).heat)
	}
	for _, combination := range ch.Started() {
		x, y := left+float64(combination.Steps[1])*width, top+float64(combination.Steps[0])*height
		f := fill(combination)
		// The darkest shade still has enough contrast with dark text.
		c.add(`<rect x="%.0f" y="%.0f" width="%.0f" height="%.0f" fill="hsl(20,90%%,%.0f%%)"/>`,
			x, y, width-2, height-2, 97-40*f.heat/hottest)
		c.text(x+width/2, y+17, centered+` font-weight="600"`, f.text)
		c.text(x+width/2, y+33, centered+` font-size="11"`, f.detail)
	}
	return c.image(ch.title, left+width*count+margin, top+height*float64(len(rows.Steps))+margin)
}
