package verdict

import (
	"fmt"
	"time"

	"raftsim/internal/engine/await"
	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/model/template"
)

// This file takes a subject's workload commands through their phases. Each function returns false if the run is over,
// and does nothing special for a subject without commands.

// commandPoll is how often a wait for the commands looks at them.
const commandPoll = 50 * time.Millisecond

// waitFor runs until a condition holds or a time has passed, and reports whether it holds.
func (r *Run) waitFor(limit time.Duration, condition func() bool) (met, ok bool) {
	start := r.now()
	afterFirstPoll := func() bool { return r.now() > start && condition() }
	outcome := await.Until(r.play.World, r.playUntil, start+limit, commandPoll, afterFirstPoll)
	return outcome == await.Met, outcome != await.Ended
}

// playScenario runs the scenario's duration, which begins with the workload's set-up.
func (r *Run) playScenario() bool {
	commands := r.play.Commands()
	if commands == nil {
		return r.awaitReady() && r.playUntil(r.scenario.Duration)
	}
	if !r.setUp(commands) {
		return false
	}
	r.beginTimeline()
	mayEnd := template.MayEndEarly(r.scenario)
	early, ok := r.waitFor(r.scenario.Duration-r.now(), func() bool { return mayEnd && !commands.Driving() })
	if early {
		r.watch.Note("workload: no driver is left, so the faults end")
		r.play.EndEarly()
	}
	if ok {
		commands.StopDrivers()
	}
	return ok
}

// setUp waits until the system is ready, and runs the first command.
func (r *Run) setUp(commands *template.Runner) bool {
	if commands.AwaitSignal {
		signalled := func() bool { return r.play.Assertions() != nil && r.play.Assertions().SetupComplete() }
		if met, ok := r.waitFor(commands.Timeout, signalled); !ok {
			return false
		} else if !met {
			r.watch.Fault(fmt.Sprintf("no program has reported setup_complete after %v; "+
				"if none is meant to, set workload.ready to cluster", commands.Timeout))
			return false
		}
	} else if !r.awaitCluster(commands) {
		return false
	}
	return r.runAlone(commands, commands.StartFirst)
}

// awaitCluster waits until the servers listen and, as far as that can be seen, have a leader. It gives up silently
// after the bound of the progress check, which is responsible for a cluster that stays down.
func (r *Run) awaitCluster(commands *template.Runner) bool {
	caps := r.opts.Subject.Capabilities()
	// The watch counts the wire as evidence only from the first message on, and a single node sends none.
	awaitsMessages := caps.Has(capability.WireElections) && r.scenario.Cluster.Nodes > 1
	writes := caps.Has(capability.Writes) && r.scenario.Clients.Count > 0 && r.scenario.Clients.Mix.Get < 1_000_000
	_, ok := r.waitFor(r.patience(), func() bool {
		switch {
		case !commands.Listening() || !r.play.Ready():
			return false
		case r.watch.Capabilities().HasAny(capability.Roles | capability.WireElections):
			return r.watch.Led()
		case writes:
			return r.play.Workload().Counts().Written > 0
		}
		return !awaitsMessages
	})
	return ok
}

// runAlone starts a command once its host is running, and waits for its end.
func (r *Run) runAlone(commands *template.Runner, start func() bool) bool {
	if met, ok := r.waitFor(commands.Timeout, start); !ok {
		return false
	} else if !met {
		r.watch.Fault(fmt.Sprintf("the host of a workload command has not started within %v", commands.Timeout))
		return false
	}
	return r.awaitIdle(commands)
}

func (r *Run) awaitIdle(commands *template.Runner) bool {
	if commands.Idle() {
		return true
	}
	met, ok := r.waitFor(commands.Timeout, commands.Idle)
	if ok && !met {
		commands.TimeOut()
	}
	return ok && !r.over()
}

// quiesce lets the drivers end before the replicas are compared, because they would keep changing them.
func (r *Run) quiesce() bool {
	commands := r.play.Commands()
	if commands == nil || commands.Idle() || !r.expect.replicas ||
		r.watch.Capabilities().Check(script.ReplicasAgree).Open() {
		return true
	}
	return r.progress.EndFaults() && r.awaitIdle(commands) && r.progress.Settle()
}

// finishCommands lets the drivers end, and runs the last command. It follows all other checks, because that command may
// destroy data.
func (r *Run) finishCommands() bool {
	commands := r.play.Commands()
	if commands == nil {
		return true
	}
	if r.over() {
		return false
	}
	if (!commands.Idle() || commands.HasLast()) && (!r.progress.EndFaults() || !r.awaitIdle(commands)) {
		return false
	}
	if commands.HasLast() && (!r.awaitCluster(commands) || !r.runAlone(commands, commands.StartLast)) {
		return false
	}
	if s := r.play.AssertionSummary(); !commands.Finished() && s.Silent == s.Workloads {
		f := finding(failure.CannotCheck, failure.Fields{
			Reason: script.Workload, Text: "no workload command completed, and none evaluated an assertion",
		})
		f.Kind, f.At = observe.Unsettled, r.now()
		r.watch.Found(f)
	}
	return true
}

// settleAssertions records the checks that programs make. They belong to the plan once a program has shown any.
func (r *Run) settleAssertions() {
	summary, commands := r.play.AssertionSummary(), r.play.Commands()
	if summary.IsZero() {
		return
	}
	if summary.Evaluated() {
		r.show(script.Assertion)
	} else {
		r.check(script.Assertion).Miss("no program evaluated an assertion", "")
	}
	if commands != nil && commands.Finished() {
		r.show(script.Workload)
	}
}
