package narrative

import (
	"strings"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
)

// applicationFailure shows the event in which a user's state machine went wrong, and the commands up to it. If Restore
// is to blame, it adds the node's latest boot and snapshot transfer. It returns the place of the event.
func applicationFailure(f *finder, v *Violation, x *Explanation) int {
	if v.Fields.OtherText != "" {
		x.commands = strings.Split(v.Fields.OtherText, "\n")
	}
	id := v.Event
	if len(v.Fields.Events) > 0 {
		id = v.Fields.Events[0]
	}
	at := f.Place(id)
	if at < 0 {
		at = len(f.Events) - 1
	}
	f.add(at, itself)
	f.note(at, v.Detail)
	if v.is(failure.RestoredMachineDiffers) {
		for _, kind := range []recording.Kind{recording.Boot, recording.Snapshot} {
			f.add(f.lastEvent(-1, at-1, func(e *event) bool { return e.Kind == kind && e.Node == v.Fields.Node }), cause)
		}
	}
	return at
}
