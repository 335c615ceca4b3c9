package narrative

import (
	"fmt"

	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/util/exception"
)

// UncaughtException returns a sentence about the thread that has ended before a failure, or "". The message of an exit
// names its exception itself.
func UncaughtException(property string, f *failure.Fields) string {
	e := exception.Parse(f.Traceback)
	if e == nil || property == script.NoPanic {
		return ""
	}
	return fmt.Sprintf("At %s, %v logs an uncaught %v, and its process keeps running.",
		words.Duration(f.ThrownAt), f.Thrower, e)
}

// leadWithException puts that sentence before the summary, and its event among the steps.
func leadWithException(f *finder, v *Violation, x *Explanation) {
	sentence := UncaughtException(v.Property, &v.Fields)
	if sentence == "" {
		return
	}
	x.Summary = sentence + " " + x.Summary
	at := f.Place(v.Fields.ThrownEvent)
	f.add(at, itself)
	f.note(at, v.Fields.Thrower.String()+" logs the uncaught exception")
}
