package explain

import (
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file chooses the experiments for a stall.

// maxSingleRestarts is the size of a cluster without a leader up to which each node's restart is tried alone.
const maxSingleRestarts = 3

// trial is an experiment with its outcome.
type trial struct {
	verdict.Experiment
	verdict.Outcome
}

// helps reports whether the change itself has ended the stall. An isolation that elects no leader is no new election.
func (t trial) helps() bool {
	return t.Recovered && (t.Cure != verdict.NewElection || t.Elected != raftdef.None)
}

// promotes reports whether a node that was to answer as a follower has become the leader instead.
func (t trial) promotes() bool { return t.Goal.Kind == verdict.AnswerRead && t.Elected == t.Goal.Node }

// experiments holds the repetitions of one failure.
type experiments struct {
	// onset is nil for a failure that is no stall.
	onset   *narrative.Onset
	control trial
	// trials is empty unless the control has stayed stuck.
	trials []trial
	// queue is set if messages have waited long for bandwidth. unlimited is the whole run without that limit, or nil.
	queue     recording.Queue
	unlimited *verdict.Comparison
}

// helped reports whether a cure has ended the stall.
func (x *experiments) helped(c verdict.Cure) bool {
	return slices.ContainsFunc(x.trials, func(t trial) bool { return t.Cure == c && t.helps() })
}

// addExperiments makes the experiments, at the first call, and adds their results to an explanation.
func (p *Replay) addExperiments(x *Explanation, describe func(*experiments) narrative.Section) {
	if !p.Violated() || p.err != nil || p.result.Finding == nil {
		return
	}
	if p.tried == nil {
		p.tried = &experiments{onset: narrative.OnsetOf(&x.Diagnosis)}
		if o := p.tried.onset; o != nil && o.Goal.Kind != verdict.NoGoal && !narrative.BlamesScenario(&x.Diagnosis) {
			p.tryCures(p.tried)
		}
		p.tryBandwidth(p.tried)
	}
	narrative.SetExperiments(&x.Context, describe(p.tried))
	if cause := p.tried.bandwidthCause(); cause != "" {
		d := &x.Diagnosis
		d.Name, d.Text, d.Rule, d.Statements = "bandwidth", cause, "", nil
		x.Summary, x.Rule = withServices(d.Headline+"; "+cause, p.result.Services), ""
	}
}

func (p *Replay) try(x verdict.Experiment) trial { return trial{x, verdict.Try(p.run, p.o, x)} }

func (p *Replay) tryCures(x *experiments) {
	o := x.onset
	x.control = p.try(verdict.Experiment{At: max(min(o.CureAt, o.End), 1), Goal: o.Goal})
	if x.control.Recovered && o.End-x.control.At > p.timeout { // the stall had not yet begun
		x.control = p.try(verdict.Experiment{At: o.End, Goal: o.Goal})
	}
	if !x.control.Tried || x.control.Recovered || x.control.Ended != "" {
		return
	}
	try := func(applies bool, c verdict.Cure, nodes ...raftdef.NodeID) {
		if applies && !slices.ContainsFunc(x.trials, func(t trial) bool { return t.Fatal }) {
			x.trials = append(x.trials, p.try(verdict.Experiment{At: x.control.At, Goal: o.Goal, Cure: c, Nodes: nodes}))
		}
	}
	stuck := func() bool { return !slices.ContainsFunc(x.trials, trial.helps) }
	led := o.Leader != raftdef.None
	try(x.control.Limited, verdict.MoreBandwidth)
	try(x.control.Slow, verdict.LessLatency)
	writes := o.Goal.Kind == verdict.Serve || o.Goal.Kind == verdict.ShowWrite // as the control has done
	try(led && !writes, verdict.OneWrite, o.Leader)
	try(led && len(o.Nodes) > 1, verdict.NewElection, o.Leader)
	for _, id := range o.Nodes {
		try(id == o.Node || o.Node == raftdef.None && len(o.Nodes) <= maxSingleRestarts, verdict.Restart, id)
	}
	try(stuck() && led && o.Leader != o.Node, verdict.Restart, o.Leader)
	try(stuck() && len(o.Nodes) > 1, verdict.Restart, o.Nodes...)
	try(stuck() && !o.Impeded && len(o.Absent) > 0, verdict.Restart, o.Absent...)
}

// timed lists the checks that a slow link can make a correct Raft fail.
var timed = []string{
	script.Progress, script.ReplicasAgree, script.LeaderPresent, script.CountsHold, script.TimingHolds,
	script.MembersAgree,
}

// tryBandwidth repeats the whole run without its limits, if they have delayed messages and no cure was tried. Any
// change gives another run, so a pass would show nothing without that delay.
func (p *Replay) tryBandwidth(x *experiments) {
	queue, property := recording.LongestQueue(p.recording()), p.result.Finding.Property
	differs := property == script.ReplicasAgree && x.onset == nil
	if queue.Wait == 0 || queue.Wait <= p.recording().Scenario.Cluster.ElectionTimeout.Min/2 ||
		!slices.Contains(timed, property) || differs {
		return
	}
	x.queue = queue
	if len(x.trials) == 0 {
		x.unlimited = new(verdict.WithoutBandwidthLimits(p.result, p.scenario, p.o))
	}
}
