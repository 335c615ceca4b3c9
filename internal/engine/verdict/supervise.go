package verdict

import "raftsim/internal/model/statemachine"

// Supervisor executes a run by calling run, and supplies a result if that does not return.
type Supervisor func(path string, seed uint64, o Options, run func(Options) Result) Result

// Supervise passes every run with these options through a supervisor.
func Supervise(o *Options, s Supervisor) { o.supervisor = s }

// ObserveCalls makes a run report the start and the return of each call of the user's state machine.
func ObserveCalls(o *Options, observe func(statemachine.Call)) { o.calls = observe }
