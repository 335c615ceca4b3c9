package verdict

import (
	"cmp"

	"raftsim/internal/model/statemachine"
	// determinism: no run reads the meter
	"raftsim/internal/util/activity"
)

// Supervisor executes a run by calling run, and supplies a result if that does not return.
type Supervisor func(path string, seed uint64, o Options, run func(Options) Result) Result

// Supervise passes every run with these options through a supervisor.
func Supervise(o *Options, s Supervisor) { o.supervisor = s }

// SuperviseExperiments is like [Supervise], but only for the runs of [Try]. They stay in this process, and execute code
// that no worker has been seen to survive.
func SuperviseExperiments(o *Options, s Supervisor) { o.experimentSupervisor = s }

// ObserveCalls makes a run report the start and the return of each call of the user's state machine.
func ObserveCalls(o *Options, observe func(statemachine.Call)) { o.calls = observe }

// SetMeter selects the meter that lists the runs with these options while they are in progress.
func SetMeter(o *Options, m *activity.Meter) { o.meter = m }

// MeterOf returns that meter, or else the subject's, which may be nil.
func MeterOf(o *Options) *activity.Meter { return cmp.Or(o.meter, o.Subject.Capabilities().Meter) }

// HangsHere reports whether a run has hung or ended its goroutine in this process. It then keeps its CPU or its locks,
// so no further run should start.
func HangsHere(o *Options, r *Result) bool { return r.Fatal && o.Elsewhere == nil }
