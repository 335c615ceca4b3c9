package checker

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// view is what a picture shows: the operations no order explains, and some before them.
type view struct {
	items []item
	// start is the value before the first of items.
	start string
}

// Bounds of a picture: how many operations it shows at least before the ones it is about, where there are as many, and
// how long it searches for the partial orders it shows.
const (
	viewContext = 32
	viewBudget  = 20_000
)

// withContext says from which of segments on to show the last of them, and how many operations that are.
func withContext(segments []segment) (shown, first int) {
	first = len(segments) - 1
	for n := 0; first > 0 && n < viewContext; first-- {
		n += len(segments[first-1].items)
	}
	return through(segments[first:]), first
}

// view makes the view of segments.
func (w *work) view(segments []segment) view {
	var items []item
	for _, s := range segments {
		items = append(items, s.items...)
	}
	return newView(items, w.values.name(segments[0].start))
}

func newView(items []item, start string) view {
	v := view{start: start}
	for _, it := range items {
		op := *it.op // the history may change after the check
		it.op, it.effect = &op, effect{}
		v.items = append(v.items, it)
	}
	return v
}

// WritePicture writes a self-contained HTML page. It opens on the [Culprit] and the operations around it, followed by
// porcupine's view of the longest valid orders. It returns an error if there is nothing to draw, as for a linearizable
// history.
func (o Outcome) WritePicture(w io.Writer) error {
	if len(o.view.items) == 0 && o.Verdict == VerdictInconclusive {
		return errors.New("checker: this inconclusive outcome has no operations to draw; raise the budget")
	}
	if len(o.view.items) == 0 {
		return errors.New("checker: a linearizable history has no violation to draw")
	}
	s := trial{start: o.view.start, budget: viewBudget}
	operations, rows := o.view.operations(&o.labels)
	_, info := porcupine.CheckOperationsVerbose(s.model(), operations, 0)
	info.AddAnnotations([]porcupine.Annotation{{
		Tag: fmt.Sprintf("key %q", o.Key), Start: int64(o.From), End: int64(o.To),
		Description: o.Verdict.String(),
		Details:     html.EscapeString(o.String() + "; starting value: " + o.labels.brief(o.view.start)),
	}})
	// Drawing takes the steps of the partial orders again.
	s = trial{start: o.view.start, budget: int(^uint(0) >> 1), labels: o.labels}
	var page bytes.Buffer
	if err := porcupine.Visualize(s.model(), info, &page); err != nil {
		return fmt.Errorf("checker: picture of key %q: %w", o.Key, err)
	}
	title := "Linearizability violation"
	if o.Verdict == VerdictInconclusive {
		title = "Inconclusive linearizability check"
	}
	if o.Key != "" {
		title += fmt.Sprintf(" on key %q", o.Key)
	}
	rounded := o
	rounded.labels.Time = o.readableTime
	_, err := fmt.Fprintf(w, picturePage, html.EscapeString(title), html.EscapeString(rounded.String()), o.timelineHTML(),
		html.EscapeString(string(withRows(page.Bytes(), rows))))
	return err
}

// withRows has the rows of porcupine's page go by the names of clients. The page numbers them from 0, and takes no names.
func withRows(page []byte, rows []string) []byte {
	names, err := json.Marshal(rows)
	if err != nil {
		return page
	}
	for _, r := range [...][2]string{
		{"const nClient = maxClient + 1", "const nClient = maxClient + 1\n  const rowNames = " + string(names)},
		{"i < realClients ? i.toString() :", "i < realClients ? rowNames[i] :"},
		{"i < realClients ? i :", "i < realClients ? rowNames[i] :"},
	} {
		if bytes.Count(page, []byte(r[0])) != 1 {
			return page // another version of porcupine: its own numbers are better than none
		}
		page = bytes.Replace(page, []byte(r[0]), []byte(r[1]), 1)
	}
	return page
}

// operations are the view's, in rows: one for each client, then one for each unknown outcome. Rows say whose each is.
func (v view) operations(l *Labels) (out []porcupine.Operation, rows []string) {
	var clients []uint64
	end := v.items[0].call
	for _, it := range v.items {
		clients = append(clients, it.op.Client)
		end = max(end, it.call)
		if it.ret != forever {
			end = max(end, it.ret)
		}
	}
	slices.Sort(clients)
	clients = slices.Compact(clients)
	extra := len(clients)
	for _, c := range clients {
		rows = append(rows, "client "+l.client(c))
	}
	out = make([]porcupine.Operation, len(v.items))
	for i, it := range v.items {
		in := newInput(&it)
		row, _ := slices.BinarySearch(clients, it.op.Client)
		op := porcupine.Operation{ClientId: row, Input: &in, Call: int64(it.call), Return: int64(it.ret)}
		told := fmt.Sprintf("client %s, %s to %s", l.client(it.op.Client), l.time(it.call), l.time(it.ret))
		if it.op.Unknown || it.told != nil && it.told.unanswered {
			op.ClientId, extra = extra, extra+1
			rows = append(rows, "client "+l.client(it.op.Client))
			told = fmt.Sprintf("client %s, from %s, no response", l.client(it.op.Client), l.time(it.call))
		}
		if it.told != nil && it.told.note != "" {
			told += "; " + it.told.note
		}
		if it.ret == forever {
			op.Return = int64(min(end, forever-time.Nanosecond) + time.Nanosecond)
		}
		op.Metadata = html.EscapeString(told)
		out[i] = op
	}
	return out, rows
}
