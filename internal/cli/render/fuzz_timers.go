package render

import (
	"fmt"
	"time"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/util/phrase"
)

// worstOutage returns the lines on how the timeouts have fared in the runs that passed, or "".
func (c *Fuzzer) worstOutage(worst *fuzz.Played) string {
	if worst == nil {
		return ""
	}
	return fmt.Sprintf("worst outage: %s\n%*s%s\n",
		describeOutage(worst), labelColumns, "", c.s.ForUser(c.f.Mutant.Replay(&worst.Result)))
}

func describeOutage(p *fuzz.Played) string {
	if longest := verdict.Outages(&p.Result).Longest(); longest != nil {
		return longest.String()
	}
	return fmt.Sprintf("no write for %v, including the faults (election timeout %v)",
		p.Result.Measurements.Downtime.Round(time.Millisecond), p.File.For(p.Subject, p.Result.Seed).Cluster.ElectionTimeout)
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
