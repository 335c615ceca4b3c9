package generate

import (
	"slices"
	"time"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// This file lets the tests of timers take turns, so that a short campaign has them all.

// turn is the task of one seed: a rule, or some activities.
type turn struct {
	rule       string
	activities []activity
	// alone is set if the first activity that applies needs a whole run and a fault-free network.
	alone bool
}

// turns begins with the rules, which find the most for their cost. Changes of the members and of clocks come last in
// their runs, because they limit the checks that follow.
var turns = [...]turn{
	{rule: rule.Heartbeats},
	{rule: "failover"},
	{rule: "random-timeouts"},
	{activities: []activity{steadyLeader}, alone: true},
	{activities: []activity{failoverSeries}, alone: true},
	{activities: []activity{staleLog, restart, clockChange}},
	{activities: []activity{deposedLeader, appendRetry, stall}},
	{activities: []activity{quorumCheck, lateVote, removal}},
	{activities: []activity{leaseExpiry, slowRequest, failover}},
	{activities: []activity{lostElection, snapshotRetry, slowJoin}},
	{activities: []activity{heartbeats, silence, transfer}},
	{activities: []activity{failoverSeries}, alone: true},
	{rule: rule.FreshReads},
	{rule: "transfers"},
	{activities: []activity{forcedTimeouts}},
	{activities: []activity{bottleneck}, alone: true},
	{activities: []activity{slowTimers, bottleneck}, alone: true},
}

// Turns is the number of seeds, from 1 on, in which [Expiries] has every activity that the setup allows.
const Turns = uint64(len(turns))

// TimedActivities names the rules and the activities of [Expiries].
func TimedActivities() (names []string) {
	for _, t := range turns {
		if t.rule != "" {
			names = append(names, RuleActivity(t.rule))
		}
		for _, a := range t.activities {
			if !slices.Contains(names, a.name) {
				names = append(names, a.name)
			}
		}
	}
	return names
}

// RuleActivity returns the name of a rule among [TimedActivities].
func RuleActivity(name string) string { return cases.RuleGroup + "/" + name }

// TurnPeriod returns the number of seeds after which the turns repeat. Where runs are cheap, two thirds of the seeds
// are left to random choice, which finds the bugs that need a rare combination.
func TurnPeriod(under *subject.Subject) uint64 {
	if under.Capabilities().HasAny(capability.Sandboxed | capability.Native) {
		return Turns
	}
	return 3 * Turns
}

// inTurn returns the scenario of a seed's turn, or nil if it has none or the setup rules it out.
func inTurn(seed uint64, u Setup) *script.Scenario {
	period := TurnPeriod(u.Subject)
	place := (seed + period - 1) % period
	if place >= Turns {
		return nil
	}
	u.turn = new(turns[place])
	t := newTour(seed, expiriesName, u)
	allowed := slices.DeleteFunc(slices.Clone(u.turn.activities), func(a activity) bool { return !t.allows(a) })
	switch {
	case t.mustForce():
		return nil
	case u.turn.rule != "":
		return t.testRule(u.turn.rule)
	case len(allowed) == 0:
		return nil
	case u.inTurn(forcedTimeouts):
		t.perform(forcedTimeouts)
	case u.turn.alone:
		t.perform(allowed[0])
	default:
		t.performEach(allowed)
	}
	return t.end()
}

// inTurn reports whether the scenario is to have an activity, so that the cluster has to allow it.
func (u *Setup) inTurn(a activity) bool {
	return u.turn != nil && slices.ContainsFunc(u.turn.activities, func(b activity) bool { return b.name == a.name })
}

// prepareTurn removes the noise that would suspend checks, because a short campaign has each turn only once.
func (u *Setup) prepareTurn(w *world) {
	if u.turn == nil {
		return
	}
	s, timeout := w.s, w.s.Cluster.ElectionTimeout
	choose(u, "network", &s.Network, script.Network{Latency: s.Network.Latency})
	if !u.turn.alone {
		return
	}
	// Jitter would stand in for random timeouts, and frequent appends for heartbeats.
	cluster := u.Subject.Capabilities().Cluster
	latency := cluster.FitLatency(min(timeout.Min/30, 30*time.Millisecond))
	latency = max(latency.Truncate(time.Microsecond), time.Microsecond)
	if u.free("network.latency") {
		s.Network.Latency = span(latency, latency)
		fitLatency(s)
	}
	choose(u, "clients.rate", &s.Clients.Every, asRate(4*timeout.Max))
}

// performEach repeats each activity. It first waits for several timeouts, which shows a timer that never fires.
func (t *tour) performEach(activities []activity) {
	t.start()
	for _, a := range activities {
		for _, aim := range []aim{aimRepeated, 0, aimBeyond} {
			if t.allows(a) {
				t.aim = aim
				t.perform(a)
				t.settle()
				t.recover()
				t.length += t.election // for an election that the estimates have left out
			}
		}
	}
}

// allowsRule reports whether the subject and the faults allow a rule's test. Its run would otherwise be skipped.
func (t *tour) allowsRule(r *rule.Rule) bool {
	caps, forbids := t.setup.Subject.Capabilities(), t.fitter.forbids
	return !caps.Rule(r).Open() && !caps.Unfinished(r).Open() && !forbids(subject.FaultDelay) &&
		(r.Needs&rule.Crashes == 0 || !forbids(subject.FaultCrash)) && (r.Needs&rule.Transfers == 0 || t.canTransfer())
}

// testRule returns the scenario of a rule, on the user's cluster if there is one. It returns nil if the rule cannot be
// tested there: its steps rely on equal nodes and on prompt, reliable links.
func (t *tour) testRule(name string) *script.Scenario {
	u, c := t.setup, cases.At(RuleActivity(name))
	if !t.allowsRule(c.Rule) {
		return nil
	}
	s := c.Scenario(u.Subject, t.seed, u.Faults)
	if u.Base == nil {
		s.Name, s.About, s.Origin, s.Seeds = t.s.Name, t.s.About, t.s.Origin, t.s.Seeds
		s.Cluster.OwnTimeouts = t.s.Cluster.OwnTimeouts
		return finish(s)
	}
	n := &t.s.Network
	reliable := max(n.Loss, n.Duplicate, n.Reorder) == 0 && n.Tail == script.Tail{} && n.Bandwidth == 0
	prompt := 4*t.roundTrip <= min(t.shortest, t.election-t.shortest) && 2*t.heartbeat <= t.shortest
	if !reliable || !prompt || !t.survivesLoss() || len(t.s.Timeline) > 1 {
		return nil
	}
	t.s.Timeline, t.s.Duration = nil, max(s.Duration, t.length+4*t.election)
	choose(u, "clients.keys", &t.s.Clients.Keys, s.Clients.Keys)
	for _, e := range s.Expect {
		if _, ok := e.Want.(script.Rule); ok {
			t.s.Expect = append(t.s.Expect, e)
		}
	}
	return finish(t.s)
}
