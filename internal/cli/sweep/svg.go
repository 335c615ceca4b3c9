package sweep

import (
	"fmt"
	"html"
	"math"
	"strings"
	"unicode/utf8"
)

// The layout of a chart, in pixels.
const (
	chartWidth = 540.0
	plotLeft   = 60.0
	plotRight  = chartWidth - 24
	plotTop    = 52.0
	plotBottom = 280.0
	lineHeight = 18.0
	// charWidth is a generous average for the 12 px font.
	charWidth = 8.0
)

// canvas builds a standalone SVG image.
type canvas struct{ elements []string }

func (c *canvas) add(format string, args ...any) {
	c.elements = append(c.elements, fmt.Sprintf(format, args...))
}

// Attributes of text.
const (
	centered = `text-anchor="middle"`
	toRight  = `text-anchor="end"`
	muted    = `fill="#57606a"`
)

func (c *canvas) text(x, y float64, attributes, text string) {
	c.add(`<text x="%.0f" y="%.0f" %s>%s</text>`, x, y, attributes, html.EscapeString(text))
}

func textWidth(text string) float64 { return charWidth * float64(utf8.RuneCountInString(text)) }

func (c *canvas) heading(title, subtitle string) {
	c.text(12, 20, `font-size="14" font-weight="600"`, title)
	c.text(12, 37, muted, subtitle)
}

func (c *canvas) gridLine(x1, y1, x2, y2 float64) {
	c.add(`<path d="M%.0f %.0fL%.0f %.0f" stroke="#dde1e6"/>`, x1, y1, x2, y2)
}

func (c *canvas) yAxis(y scale, format func(float64) string) {
	for _, tick := range y.ticks {
		c.gridLine(plotLeft, y.at(tick), plotRight, y.at(tick))
		c.text(plotLeft-8, y.at(tick)+4, toRight, format(tick))
	}
}

// pen is the style of a series.
type pen struct{ color, dash int }

var (
	colors = []string{"#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#222222", "#8c6d31"}
	dashes = []string{"none", "7 4", "2 3", "10 3 2 3"}
)

// nthPen goes through the colors first, and then through the dash patterns.
func nthPen(n int) pen { return pen{n % len(colors), n / len(colors) % len(dashes)} }

// curve draws a path whose label appears as a tooltip.
func (c *canvas) curve(path string, p pen, label string) {
	c.add(`<path class="curve" d="%s" fill="none" stroke="%s" stroke-width="2" stroke-dasharray="%s">`+
		`<title>%s</title></path>`, path, colors[p.color], dashes[p.dash], html.EscapeString(label))
}

type legendItem struct {
	pen   pen
	label string
}

// legend lays items out in columns from y down, and returns the y below them.
func (c *canvas) legend(y float64, items []legendItem) float64 {
	width := 1.0
	for _, item := range items {
		width = max(width, textWidth(item.label)+44)
	}
	columns := max(int((chartWidth-plotLeft)/width), 1)
	for i, item := range items {
		x, y := plotLeft+float64(i%columns)*width, y+float64(i/columns)*lineHeight
		c.curve(fmt.Sprintf("M%.0f %.0fh24", x, y-4), item.pen, item.label)
		c.text(x+30, y, "", item.label)
	}
	return y + float64((len(items)+columns-1)/columns)*lineHeight
}

func (c *canvas) image(title string, width, height float64) string {
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" width="%.0[1]f" height="%.0[2]f" `+
		`viewBox="0 0 %.0[1]f %.0[2]f" role="img" aria-label="%s" font-family="system-ui, sans-serif" font-size="12" `+
		`fill="#1f2328">`+"\n"+`<rect width="100%%" height="100%%" fill="#fff"/>`+"\n%s\n</svg>\n",
		width, height, html.EscapeString(title), strings.Join(c.elements, "\n"))
}

// scale maps the values between its first and last tick to the pixels from..to.
type scale struct {
	ticks    []float64
	log      bool
	from, to float64
}

// newScale returns a scale that covers low..high. It is logarithmic for a wide range, and otherwise starts at 0.
func newScale(low, high, from, to float64) scale {
	s := scale{from: from, to: to, log: low > 0 && high > 25*low}
	if s.log {
		// Half-decade ticks (1, 3, 10, 30) waste less of the axis than whole decades.
		tick := func(n int) float64 { return math.Pow10(n>>1) * float64(1+2*(n&1)) }
		n := 2 * int(math.Floor(math.Log10(low)))
		if tick(n+1) <= low {
			n++
		}
		for ; tick(n-1) < high; n++ {
			s.ticks = append(s.ticks, tick(n))
		}
		return s
	}
	if high <= 0 {
		high = 1
	}
	step := math.Pow10(int(math.Floor(math.Log10(high / 6))))
	for _, factor := range []float64{2, 2.5, 2} {
		if high/step > 6 {
			step *= factor
		}
	}
	for n := 0.0; (n-1)*step < high; n++ {
		s.ticks = append(s.ticks, n*step)
	}
	return s
}

func (s scale) at(v float64) float64 {
	low, high := s.ticks[0], s.ticks[len(s.ticks)-1]
	if s.log {
		v, low, high = math.Log(v), math.Log(low), math.Log(high)
	}
	return s.from + (v-low)/(high-low)*(s.to-s.from)
}

// note marks a logarithmic scale in a subtitle.
func (s scale) note() string {
	if s.log {
		return ", log scale"
	}
	return ""
}
