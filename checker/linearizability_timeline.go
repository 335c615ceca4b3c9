package checker

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"
	"time"
)

// timelineRow is an operation in the picture of a violation.
type timelineRow struct {
	handled
	// role is the row's CSS class.
	role string
}

// timelineAround selects the culprit ops[at], its neighbours, and the writes of the observed and the possible values.
// The operations are sorted by deadline; the rows are sorted by call.
func timelineAround(ops []handled, at int, possible []string) (rows []timelineRow) {
	const neighbours = 8
	culprit := &ops[at]
	rows = append(rows, timelineRow{*culprit, "culprit"})
	// One write per value is highlighted: one in flight if there is any, and otherwise the latest.
	written := map[string]bool{}
	for _, step := range []int{1, -1} {
		shown := 0
		for i := at + step; i >= 0 && i < len(ops); i += step {
			o := &ops[i]
			if o.Call > culprit.Return || o.Unknown && !o.mayWrite() {
				continue
			}
			role := "other"
			switch value, ok := o.leaves(); {
			case !ok || !o.mayWrite() || written[value]:
			case slices.Contains(possible, value):
				role, written[value] = "possible", true
			case value == culprit.Result.Value && !culprit.Untold:
				role, written[value] = "observed", true
			}
			if role != "other" || shown < neighbours {
				rows = append(rows, timelineRow{*o, role})
				shown++
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b timelineRow) int { return cmp.Compare(a.Call, b.Call) })
	return rows
}

const timelineLegend = `<ul class="legend">
<li><i class="culprit"></i>impossible result</li>
<li><i class="observed"></i>wrote the value that it observed</li>
<li><i class="possible"></i>wrote a value that it could have observed</li>
<li><i class="concurrent"></i>the same, but still in flight</li>
<li><i></i>nearby operation</li>
<li><i class="unknown"></i>no response: may take effect later, or never</li>
</ul>
<p class="note">Calls and returns are in order, not to scale. Point at an operation for its exact times.</p>
`

// readableTime rounds a time to a tenth of the culprit's duration, or finer. Times of a wall clock count from the first
// call in the picture.
func (o Outcome) readableTime(at time.Duration) string {
	if o.labels.Time != nil || o.culprit == nil || len(o.timeline) == 0 {
		return o.labels.time(at)
	}
	unit, took := time.Millisecond, o.culprit.Operation.Return-o.culprit.Operation.Call
	for unit > 1 && unit > took/10 {
		unit /= 10
	}
	if origin := o.timeline[0].Call; origin > 24*time.Hour {
		return "+" + (at - origin).Truncate(unit).String()
	}
	return at.Truncate(unit).String()
}

// timelineClients returns the operations by client. The clients that take part in the contradiction come first.
func (o Outcome) timelineClients() (clients [][]timelineRow) {
	for _, r := range o.timeline {
		if r.role == "possible" && r.deadline() >= o.culprit.Operation.Call {
			r.role = "concurrent"
		}
		k := slices.IndexFunc(clients, func(ops []timelineRow) bool { return ops[0].Client == r.Client })
		if k < 0 {
			k, clients = len(clients), append(clients, nil)
		}
		clients[k] = append(clients[k], r)
	}
	rank := func(ops []timelineRow) time.Duration {
		if k := slices.IndexFunc(ops, timelineRow.prominent); k >= 0 {
			return ops[k].Call
		}
		return forever
	}
	slices.SortStableFunc(clients, func(a, b []timelineRow) int { return cmp.Compare(rank(a), rank(b)) })
	return clients
}

func (r timelineRow) prominent() bool { return r.role != "other" && r.role != "concurrent" }

// timelineHTML returns the legend and a row for each client around the culprit, or "" without a culprit.
func (o Outcome) timelineHTML() string {
	if len(o.timeline) == 0 || o.culprit == nil {
		return ""
	}
	var times []time.Duration
	for _, r := range o.timeline {
		times = append(times, r.Call, r.deadline())
	}
	slices.Sort(times)
	times = slices.Compact(times)
	// Grid lines count from 1, and the first column has the clients' names.
	column := func(at time.Duration) int { return slices.Index(times, at) + 2 }
	var cells strings.Builder
	row := 1
	for _, ops := range o.timelineClients() {
		// An operation without a response overlaps the client's later ones, so a row can have several lanes.
		var ends []int
		for _, r := range ops {
			from, to := column(r.Call), column(r.deadline())+1
			lane := slices.IndexFunc(ends, func(end int) bool { return end <= from+1 && end < to })
			if lane < 0 {
				lane, ends = len(ends), append(ends, 0)
			}
			cells.WriteString(o.barHTML(&r, row+lane, max(from, ends[lane]), to))
			ends[lane] = to
		}
		fmt.Fprintf(&cells, `<h3 style="grid-row:%d/span %d">client %s</h3>`+"\n",
			row, len(ends), html.EscapeString(o.labels.client(ops[0].Client)))
		row += len(ends)
	}
	wrong := &o.culprit.Operation
	return timelineLegend + fmt.Sprintf(`<div class="timeline" style="--times:%d"><hr style="grid-area:1/%d/%d/%d">`,
		len(times), column(wrong.Call), row, column(wrong.Return)+1) + "\n" + cells.String() + "</div>"
}

func (o Outcome) barHTML(r *timelineRow, row, from, to int) string {
	span := func(format func(time.Duration) string) string {
		if r.Unknown {
			return "from " + format(r.Call) + ", no response"
		}
		return format(r.Call) + " to " + format(r.Return)
	}
	class, attributes, when, place := r.role, "", "", o.labels.place(r.handle)
	if r.Unknown {
		class += " unknown"
	}
	if r.role == "culprit" {
		attributes = ` id="culprit" tabindex="-1" autofocus` // scrolls it into view
	}
	if r.prominent() {
		when = span(o.readableTime)
		if place != "" {
			when += ", " + place
		}
	}
	return fmt.Sprintf(`<p style="grid-area:%d/%d/auto/%d" title="%s" class="%s"%s>%s<small>%s</small></p>`+"\n",
		row, from, to, html.EscapeString(strings.TrimSpace(span(o.labels.time)+" "+place)), class, attributes,
		html.EscapeString(describeWith(&r.Operation, o.labels.brief)), html.EscapeString(when))
}

// picturePage takes the title, the summary, the timeline and porcupine's page.
const picturePage = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>%[1]s</title>
<style>
body { font: 15px/1.4 system-ui, sans-serif; margin: 1.5em 2em; color: #1f2328; background: #fff; --bar: #dfe3e9 }
h1 { font-size: 1.5em; margin: 0 }
h2 { font-size: 1.1em; margin-top: 2em }
.legend { display: flex; flex-wrap: wrap; gap: 4px 20px; margin: 0; padding: 0; font-size: 13px }
.legend li { display: flex; align-items: center; gap: 6px }
.legend i { width: 24px; height: 14px }
.note { margin: 4px 0 12px; color: #59636e; font-size: 13px }
.timeline { display: grid; grid-template-columns: 7em repeat(var(--times), auto); overflow-x: auto; font-size: 13px }
.timeline h3 { grid-column: 1/-1; margin: 0; align-content: center; border-bottom: 1px solid #eaeef2; font: inherit }
.timeline hr { margin: 0; border: 0; background: #ffebe9 }
.timeline p { z-index: 1; align-content: center; margin: 2px; padding: 1px 6px; min-width: max-content; outline: none }
.timeline small { display: block; font-weight: 400 }
.timeline p, .legend i { border-radius: 4px; background-color: var(--bar) }
.culprit { --bar: #c24400; color: #fff; font-weight: 700 }
.possible { --bar: #0063a1; color: #fff; font-weight: 700 }
.observed { --bar: #f0c24b; font-weight: 700 }
.concurrent { --bar: #cfe5f5 }
.unknown { background-image: repeating-linear-gradient(135deg, #fff0 0 5px, #fffa 5px 8px) }
iframe { width: 100%%; height: 70vh; border: 1px solid #d0d7de }
</style>
<h1>%[1]s</h1>
<p>%[2]s</p>
%[3]s
<h2>Partial linearizations</h2>
<p>The conflicting operations, drawn by porcupine. Point at a bar to see the longest valid order that includes it.</p>
<iframe title="Partial linearizations" srcdoc="%[4]s"></iframe>
</html>
`
