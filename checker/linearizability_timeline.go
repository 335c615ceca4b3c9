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
<li class="culprit"><i></i>impossible result</li>
<li class="possible"><i></i>wrote a value that it could have observed</li>
<li class="observed"><i></i>wrote the value that it observed</li>
<li><i></i>nearby operation</li>
<li class="unknown"><i></i>no response: may take effect later, or never</li>
</ul>
`

// timelineHTML returns the legend and the table of the operations around the culprit, or "" without a culprit.
func (o Outcome) timelineHTML() string {
	if len(o.timeline) == 0 {
		return ""
	}
	var times []time.Duration
	for _, r := range o.timeline {
		times = append(times, r.Call, r.deadline())
	}
	slices.Sort(times)
	times = slices.Compact(times)
	lines := []string{timelineLegend +
		`<table><tr><th>Client<th>Operation<th>Where<th class="axis">Call to return (in order, not to scale)`}
	for _, r := range o.timeline {
		class, attributes, returned := r.role, "", o.labels.time(r.Return)
		if r.Unknown {
			class, returned = class+" unknown", "no response"
		}
		if r.role == "culprit" {
			attributes = ` id="culprit" tabindex="-1" autofocus` // scrolls the row into view
		}
		span := o.labels.time(r.Call) + " to " + returned
		from, to := slices.Index(times, r.Call), slices.Index(times, r.deadline())
		lines = append(lines, fmt.Sprintf(`<tr class="%s"%s><td>%s<td><code>%s</code><td>%s`+
			`<td><i title="%s" style="margin-left:calc(100%%*%d/%d);width:calc(100%%*%d/%d - 3px)"></i>`,
			class, attributes, html.EscapeString(o.labels.client(r.Client)),
			html.EscapeString(describeWith(&r.Operation, o.labels.brief)),
			html.EscapeString(cmp.Or(o.labels.place(r.handle), span)), html.EscapeString(span),
			from, len(times), to-from+1, len(times)))
	}
	return strings.Join(lines, "\n") + "\n</table>"
}

// picturePage takes the title, the summary, the timeline and porcupine's page.
const picturePage = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>%[1]s</title>
<style>
body { font: 15px/1.4 system-ui, sans-serif; margin: 1.5em 2em; color: #1f2328; background: #fff; --bar: #afb8c1 }
h1 { font-size: 1.5em; margin: 0 }
h2 { font-size: 1.1em; margin-top: 2em }
table { width: 100%%; border-collapse: collapse }
th, td { text-align: left; padding: 2px 8px; border-bottom: 1px solid #eaeef2 }
.axis { width: 55%% }
i { display: block; height: 14px; border-radius: 3px; background: var(--bar) }
.legend { display: flex; flex-wrap: wrap; gap: 4px 20px; padding: 0; font-size: 13px }
.legend li { display: flex; align-items: center; gap: 6px }
.legend i { width: 24px }
.culprit { --bar: #cf222e }
.possible { --bar: #0969da }
.observed { --bar: #d4a72c }
.unknown i { background: repeating-linear-gradient(135deg, var(--bar) 0 4px, #fff 4px 7px) }
#culprit { background: #ffebe9; font-weight: bold; outline: none }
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
