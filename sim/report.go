package sim

import "raftsim/internal/failure"

// Report passes a failure that a process has detected, such as a failed assertion, to [Hooks].Reported. It does not
// stop the simulation or change its fingerprint.
func (w *World) Report(k *failure.Kind, f failure.Fields) {
	if w.hooks.Reported != nil {
		w.hooks.Reported(k, f)
	}
}

// exited ends the simulation because a process stopped by itself or did not boot, unless [Hooks].Exited accepts that.
func (w *World) exited(f Failure) {
	f.Event, f.At = w.cause, w.now
	if w.hooks.Exited == nil || !w.hooks.Exited(&f) {
		w.fail(f)
	}
}
