package render

import (
	"fmt"
	"time"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/util/phrase"
)

// printWorstOutage shows how the timeouts have fared in the runs that passed.
func (c *Fuzzer) printWorstOutage(s console.Streams, worst *fuzz.Played) {
	if worst != nil {
		s.Printf("worst outage: %s\n  replay: %s\n",
			describeOutage(worst), c.s.ForUser(c.f.Mutant.Replay(&worst.Result)))
	}
}

func describeOutage(p *fuzz.Played) string {
	m, cluster := &p.Result.Measurements, p.File.For(p.Subject, p.Result.Seed).Cluster
	if !m.Roles {
		return fmt.Sprintf("no write for %v, including the faults (election timeout %v)",
			m.Downtime.Round(time.Millisecond), cluster.ElectionTimeout)
	}
	return fmt.Sprintf("a healthy quorum had no leader for %v from t=%.3fs (election timeout %v)",
		m.Outage.Round(time.Millisecond), m.OutageAt.Seconds(), cluster.ElectionTimeout)
}

// printFollowUps shows whether the search could turn each kind of warning into a failure.
func printFollowUps(s console.Streams, all []fuzz.FollowUps) {
	for _, f := range all {
		if f.Failed != "" {
			s.Printf("followed up on %s: a run that continued from it failed with %s\n", f.Warning, f.Failed)
		} else if f.Runs > 0 {
			s.Printf("followed up on %s: no new violation in %s\n", f.Warning, phrase.Count(f.Runs, "further run"))
		}
	}
}
