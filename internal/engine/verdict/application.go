package verdict

import (
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
)

// checkApplication checks the user's state machine, if there is one, whatever the scenario expects.
func (r *Run) checkApplication() {
	app := r.play.Application()
	if app == nil || r.watch.Finding() != nil {
		return
	}
	app.Check(r.opts.HistoryBudget)
	switch calls, _ := app.Calls(); {
	case calls > 0 && r.watch.Finding() == nil:
		r.show(script.Linearizability)
	case calls > 0, len(r.provocation.wants) > 0, r.watch.UncheckedHistory: // the test of a rule has its own requests
	case r.hasClients() && r.scenario.Clients.Mix.Get < 1_000_000:
		r.lacksEvidence(script.Linearizability, "the state machine got no command")
	default:
		r.cannotCheck(script.Linearizability, capability.Gap{
			Reason: "the state machine got no command", Remedy: "add clients that write, such as clients: {count: 3}",
		})
	}
}

// countApplication adds the commands of the user's state machine to a result.
func (r *Run) countApplication(res *Result) {
	app := r.play.Application()
	if app == nil {
		return
	}
	calls, unknown := app.Calls()
	res.Ops, res.OpsUnknown = res.Ops+calls, res.OpsUnknown+unknown
}
