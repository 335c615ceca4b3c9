package narrative

import (
	"strings"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
)

// failedTrial explains a failure of a user's state machine that also occurs without Raft, so that none of the run's
// faults is its cause.
func failedTrial(f *finder, v *Violation) (x Explanation) {
	if last := f.Events[len(f.Events)-1]; last.Kind != recording.Check {
		f.Events = append(f.Events, recording.Event{
			ID: max(last.ID, f.Last), At: max(v.At, last.At), Kind: recording.Check,
			Text: f.Texts.Phrase("the check fails: " + v.Detail),
		})
	}
	x.Summary, x.Rule = v.Detail, words.Sentence(v.kind.Rule)
	if failure.OfApplication(v.Property, v.Code) {
		x.Summary = summary(v)
	}
	x.Diagnosis = Diagnosis{Headline: x.Summary, Rule: x.Rule}
	x.Steps, x.trial = []Step{f.step(len(f.Events) - 1)}, strings.Split(v.Fields.Steps, "\n")
	return x
}

// applicationFailure shows the event in which a user's state machine went wrong, and the commands up to it. It returns
// the place of the event.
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
	return at
}
