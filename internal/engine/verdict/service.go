package verdict

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/measure"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/script"
)

// service records whether the cluster worked during the scenario, as its operator would judge: by the symptoms,
// whatever their cause. The check of progress cannot tell, because it heals faults or excuses them, and stops the load.
// A fault or a setting may be to blame, so a symptom is a gap and not a violation.
type service struct {
	// neverLed is set if there was no sign of a leader.
	neverLed bool
	// symptom says how the cluster has failed for at least the second half of the scenario, or is "".
	symptom string
	// outage is the length of the outage that was in progress at the end.
	outage time.Duration
}

const (
	// longOutage is the number of election timeouts that a failover cannot explain.
	longOutage = 10
	// Leaders do not last if there are manyLeaders of them, for less than shortTenure election timeouts on average.
	manyLeaders, shortTenure = 8, 4
)

func (r *Run) trackService() {
	sc := r.scenario
	r.play.Meter().TrackService(sc.Duration/2, max(sc.Clients.Timeout, 2*sc.Cluster.ElectionTimeout.Max))
}

// noteService is called at the end of the duration.
func (r *Run) noteService() {
	s, w, meter, now := &r.service, r.watch, r.play.Meter(), r.Now()
	s.outage = meter.Stalled(now)
	if !w.Hidden() {
		s.outage = max(s.outage, meter.Leaderless(now))
	}
	requests, timeout := measure.ServiceOf(meter, now), r.scenario.Cluster.ElectionTimeout.Max
	faultFree := len(r.play.World.Faults().All()) == 0
	// In a short scenario, one failover can delay every request of the second half.
	conclusive := now/2 > 2*requests.Patience || r.play.Answered() == 0
	switch {
	case conclusive && requests.Failed > requests.Prompt:
		s.symptom = fmt.Sprintf("in the scenario's second half, most requests got no answer within %v", requests.Patience)
	case s.outage > max(now/2, longOutage*timeout):
		s.symptom = "an outage lasted for the scenario's whole second half"
	case faultFree && w.Elections >= manyLeaders && now < time.Duration(w.Elections)*shortTenure*timeout:
		s.symptom = "leaders kept changing, although the timeline has no fault"
	}
}

// noteLeaderless is called after the cluster has had time to settle, but before any healing.
func (r *Run) noteLeaderless() {
	_, led := r.watch.LastLed()
	if !led && r.play.Answered() == 0 && (!r.watch.Hidden() || r.play.Workload().Counts().Started > 0) {
		r.service.neverLed, r.service.symptom = true, "no leader was elected, and no request was answered"
	}
}

// settleWorkingCluster records that a written scenario, or a variation of one, has passed without a cluster that works.
func (r *Run) settleWorkingCluster() {
	p, s := &r.progress, &r.service
	reason, remedy := s.symptom, "reduce the faults or the load, or end them earlier; replay --log shows the run"
	switch {
	case p.lack != "" && !p.hopeless && r.expect.liveness == nil:
		reason, remedy = p.lack, settingsRemedy
	case s.neverLed && slices.Contains(p.exemptions, string(exemptLinks)):
		remedy = "lower the network's loss"
	case s.neverLed && p.tightSettings() != "":
		reason, remedy = reason+"; "+p.tightSettings(), settingsRemedy
	case reason != "":
	case excusedBy(p.exemptions) != "" && s.outage > longOutage*r.scenario.Cluster.ElectionTimeout.Max:
		reason, remedy = "the scenario ended in a long outage", "end the faults earlier, or expect liveness: core"
	default:
		return
	}
	generated := r.scenario.Generator() != "" && testname.Of(r.path).Vary == ""
	if generated || slices.ContainsFunc(r.scenario.Expect, r.expectsOutage) {
		return
	}
	o := r.effect(noeffect.WorkingCluster, "")
	o.Incidental = true
	o.Miss(reason, remedy)
}

// expectsOutage reports whether an expectation asks for the outage that the run had.
func (r *Run) expectsOutage(e script.Expectation) bool {
	covers := func(from, to time.Duration) bool {
		if !r.service.neverLed {
			return to == 0 || to > r.scenario.Duration/2
		}
		// A window that follows a fault, or that ends early, implies that the cluster works at other times.
		precedes := func(e script.Entry) bool { return e.Trigger.From > 0 && e.Trigger.From <= from }
		return (to == 0 || to >= r.scenario.Duration) && !slices.ContainsFunc(r.scenario.Timeline, precedes)
	}
	if !r.applies(&e) {
		return false
	}
	switch want := e.Want.(type) {
	case script.Violates:
		return true
	case script.NoLeader:
		return covers(max(want.From, want.By.At), max(want.To, want.By.At))
	case script.Counts:
		return covers(want.From, want.To) && slices.ContainsFunc(want.Comparisons, func(c script.Comparison) bool {
			// A stable leader needs no election after the first.
			return (c.Metric == script.Commits || c.Metric == script.Elections && want.From == 0) && c.Holds(0) && !c.Holds(1)
		})
	}
	return false
}
