package narrative

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
)

// activitiesBefore names, in one line, the latest labelled activities that had begun by the event with an index.
func activitiesBefore(r *recording.Run, at int) []string {
	const most = 5
	var labels, parts []string
	for i := range r.Actions {
		a := &r.Actions[i]
		if a.From <= at && a.Entry != nil && a.Entry.Activity != "" && !slices.Contains(labels, a.Entry.Activity) {
			labels = append(labels, a.Entry.Activity)
			parts = append(parts, a.Entry.Activity+" at "+words.Duration(r.Events[a.From].At))
		}
	}
	if len(parts) == 0 {
		return nil
	}
	if earlier := len(parts) - most; earlier > 0 {
		parts = slices.Replace(parts, 0, earlier, fmt.Sprintf("%d earlier", earlier))
	}
	return []string{strings.Join(parts, ", ")}
}
