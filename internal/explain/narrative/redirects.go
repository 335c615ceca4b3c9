package narrative

import (
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/model/operator"
)

// redirectsOf returns the redirects of the request that an event delivers.
func redirectsOf(q query, request int) (found []operator.Redirect) {
	e := &q.Events[request]
	if e.Kind != recording.Request || e.Request == nil {
		return nil
	}
	for _, r := range q.Redirects {
		if r.Client == uint64(e.Client) && r.Seq == e.Request.Seq && r.Event >= e.ID {
			found = append(found, r)
		}
	}
	return found
}

// addRedirects adds the redirects of the requests among the steps, up to an event.
func addRedirects(f *finder, end int) {
	for _, request := range slices.Sorted(maps.Keys(f.steps)) {
		for _, r := range redirectsOf(f.query, request) {
			if i := f.Place(r.Event); i <= end {
				f.add(i, f.steps[request])
				f.note(i, fmt.Sprintf("%v redirects client %d with HTTP %d, so it sends its request again, to %v",
					r.From, r.Client, r.Status, r.To))
			}
		}
	}
}

// redirectedProposal diagnoses a node that has redirected a request between the two entries for it. The first is that
// node's own, so the redirect has wrongly told the client that the request had no effect.
func redirectedProposal(q query, request int, first, second recording.Command) Diagnosis {
	for _, r := range redirectsOf(q, request) {
		if i := q.Place(r.Event); r.From == first.From && first.Event <= i && i <= second.Event {
			d := because("%v sent it as entry %d and then redirected the client, and %v sent it again as entry %d",
				r.From, first.Index, second.From, second.Index)
			d.Damage = q.moment(i)
			return d
		}
	}
	return Diagnosis{}
}
