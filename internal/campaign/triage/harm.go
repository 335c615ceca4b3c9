package triage

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"raftsim/internal/engine/outage"
	"raftsim/internal/engine/timers"
	"raftsim/internal/failure"
	"raftsim/internal/generate"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
)

// falseWarnings is the number of campaigns of which at most one gives a correct Raft a warning about its outages.
const falseWarnings = 1000

// Harm sums up the timeout schedules of a campaign. Its sums do not depend on the order of the runs, so shards and
// resumed campaigns reach the same verdict as a single one. Results files store it.
type Harm struct {
	// Activities names the activities and rules that have run.
	Activities []string `json:"activities,omitempty"`
	// Begun counts the activities, and Expired the timers that have run out. Earlier releases have saved neither.
	Begun   uint64          `json:"begun,omitempty"`
	Expired timers.Expiries `json:"expired,omitzero"`
	// Period is the subject's [generate.TurnPeriod].
	Period uint64 `json:"period"`
	// HostDraws is set if raftsim has drawn the subject's timeouts.
	HostDraws bool   `json:"host_draws,omitempty"`
	Rates     []Rate `json:"rates,omitempty"`
}

// Rate counts the trials of one test in one circumstance.
type Rate struct {
	Test         outage.Test         `json:"test"`
	Circumstance outage.Circumstance `json:"circumstance,omitempty"`
	Trials       uint64              `json:"trials"`
	Failed       uint64              `json:"failed,omitempty"`
	// Allowed is the sum of the trials' chances, in millionths. Runs counts the runs with a failed trial.
	Allowed int64  `json:"allowed"`
	Runs    uint64 `json:"runs,omitempty"`
	// Severity and Replay describe the worst failed trial.
	Severity int64           `json:"severity,omitempty"`
	Replay   cmdline.Command `json:"replay,omitzero"`
}

// AddActivity counts an activity that has begun.
func (h *Harm) AddActivity(name string) {
	h.Activities = lists.AppendNew(h.Activities, name)
	h.Begun++
}

// Summary says what the campaign has done to timers, or returns "". h may be nil.
func (h *Harm) Summary() string {
	if h == nil || h.Begun == 0 {
		return ""
	}
	ran, e := "ran "+phrase.Grouped(h.Begun)+" activities", h.Expired
	if h.Begun == 1 {
		ran = "ran 1 activity"
	}
	if e == (timers.Expiries{}) {
		return ran + "; no timer was seen to expire"
	}
	return fmt.Sprintf("%s; timers expired: %s election, %s heartbeat, %s quorum check, %s transfer", ran,
		phrase.Grouped(e.Election), phrase.Grouped(e.Heartbeat), phrase.Grouped(e.Quorum), phrase.Grouped(e.Transfer))
}

// AddTrials counts the trials of a run. replay is called if the run becomes an example.
func (h *Harm) AddTrials(r *outage.Report, replay func() cmdline.Command) {
	var run Harm
	for _, t := range r.Trials() {
		for _, c := range r.CircumstancesOf(t) {
			rate := run.rate(t.Test, c)
			rate.Trials, rate.Allowed = rate.Trials+1, rate.Allowed+t.Chance
			if t.Failed {
				rate.Failed, rate.Runs, rate.Severity = rate.Failed+1, 1, max(rate.Severity, t.Outage.Severity())
			}
		}
	}
	for i := range run.Rates {
		if rate := &run.Rates[i]; rate.worseThan(h.rate(rate.Test, rate.Circumstance)) {
			rate.Replay = replay()
		}
	}
	h.merge(&run)
}

func (h *Harm) rate(test outage.Test, c outage.Circumstance) *Rate {
	i := slices.IndexFunc(h.Rates, func(r Rate) bool { return r.Test == test && r.Circumstance == c })
	if i < 0 {
		i, h.Rates = len(h.Rates), append(h.Rates, Rate{Test: test, Circumstance: c})
	}
	return &h.Rates[i]
}

func (r *Rate) worseThan(other *Rate) bool {
	return r.Failed > 0 && (other.Failed == 0 || r.Severity > other.Severity)
}

func (h *Harm) merge(other *Harm) {
	h.Activities, h.HostDraws = lists.AppendNew(h.Activities, other.Activities...), h.HostDraws || other.HostDraws
	h.Period = max(h.Period, other.Period)
	h.Begun += other.Begun
	h.Expired.Add(other.Expired)
	for _, more := range other.Rates {
		r := h.rate(more.Test, more.Circumstance)
		if more.worseThan(r) {
			r.Severity, r.Replay = more.Severity, more.Replay
		}
		r.Trials, r.Failed = r.Trials+more.Trials, r.Failed+more.Failed
		r.Allowed, r.Runs = r.Allowed+more.Allowed, r.Runs+more.Runs
	}
}

// chance bounds the chance that a correct Raft fails at least as many trials. Beyond the mean, the binomial
// distribution with the average chance has the heaviest tail (Hoeffding, 1956), which a geometric series bounds.
func (r *Rate) chance() float64 {
	n, k, mean := float64(r.Trials), float64(r.Failed), float64(r.Allowed)/outage.Certain
	if k < mean+1 {
		return 1
	}
	p := mean / n
	first := math.Exp(logFactorial(n) - logFactorial(k) - logFactorial(n-k) + k*math.Log(p) + (n-k)*math.Log1p(-p))
	return first / (1 - (n-k)*p/((k+1)*(1-p)))
}

func (r *Rate) excessive() bool {
	return r.chance() < 1/float64(falseWarnings*len(outage.Tests())*outage.Circumstances) // each rate has its own chance
}

func logFactorial(n float64) float64 {
	log, _ := math.Lgamma(n + 1) // the second result is the sign
	return log
}

// Excessive returns, for each kind of warning, a rate that chance does not explain. h may be nil.
func (h *Harm) Excessive() (found []Rate) {
	if h == nil {
		return nil
	}
	byName := func(a, b Rate) int {
		return cmp.Or(cmp.Compare(a.Test, b.Test), cmp.Compare(a.Circumstance, b.Circumstance))
	}
	for _, r := range slices.SortedFunc(slices.Values(h.Rates), byName) { // their order is that of the runs and shards
		if !slices.Contains(outage.Tests(), r.Test) || !r.excessive() {
			continue
		}
		i := slices.IndexFunc(found, func(other Rate) bool { return other.Test.Kind() == r.Test.Kind() })
		if i < 0 {
			found = append(found, r)
		} else if r.Circumstance == "" { // a circumstance is named only if the warning needs it
			found[i] = r
		}
	}
	return found
}

// Warning describes an excessive rate.
func (r *Rate) Warning() Warning {
	f := failure.Fields{Count: r.Failed, Limit: r.Trials, Name: strconv.Itoa(r.Test.Rounds())}
	if r.Circumstance != "" {
		f.Text = " " + string(r.Circumstance)
	}
	f.OtherText = fmt.Sprintf("; the timeouts and the latency allow for %d", (r.Allowed+outage.Certain-1)/outage.Certain)
	k := r.Test.Kind()
	detail := fmt.Sprintf("%s (by chance in less than 1 of %d campaigns)", k.Message(f), falseWarnings)
	return Warning{ID: k.Check + "/" + k.Code, Detail: detail, Rule: k.Rule, Runs: r.Runs, Replay: r.Replay}
}

// CanWarn reports whether a subject that had failed every trial would get the warning of a test.
func (h *Harm) CanWarn(test outage.Test) bool {
	return slices.ContainsFunc(h.Rates, func(r Rate) bool {
		r.Failed = r.Trials
		return slices.Contains(outage.Tests(), r.Test) && r.Test.Kind() == test.Kind() && r.excessive()
	})
}

// gaps lists what a campaign of some runs has left out. h may be nil.
func (h *Harm) gaps(runs uint64) (gaps Gaps) {
	if h == nil {
		return nil
	}
	reason, remedy := "ruled out by the subject, the cluster or the faults, or never reached", ""
	if runs < h.Period {
		reason = "not reached by these seeds, or ruled out"
		remedy = fmt.Sprintf("seeds 1..%d try every activity that applies", generate.Turns)
	}
	// Slow timers test neither another subject nor the user's settings, so those campaigns lack nothing without them.
	ran := func(name string) bool { return slices.Contains(h.Activities, name) || name == generate.SlowTimers }
	missing := slices.DeleteFunc(generate.TimedActivities(), ran)
	if len(missing) > 0 {
		gaps = append(gaps, NewGap(AreaGap, "timeout schedules for "+phrase.And(missing), reason, remedy))
	}
	if h.HostDraws {
		gaps = append(gaps, NewGap(AreaGap, "the randomness of timeouts", outage.HostDraws, outage.SeedTheDraw))
	}
	const tooFew = "too few failovers were seen among healthy nodes on fast, reliable links"
	switch {
	case !h.CanWarn(outage.Slow):
		gaps = append(gaps, NewGap(AreaGap, "the length of failovers", tooFew, remedy))
	case !h.CanWarn(outage.Split):
		gaps = append(gaps, NewGap(AreaGap, "the rate of split votes", tooFew, remedy))
	}
	return gaps
}
