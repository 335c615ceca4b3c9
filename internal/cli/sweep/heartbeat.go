package sweep

import (
	"fmt"

	"raftsim/internal/generate/effect"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// checkHeartbeats refuses a varied heartbeat that the subject does not accept, or rounds to another of the values.
// The result would otherwise name a setting that has never run.
func (s *Sweep) checkHeartbeats(under *subject.Subject) error {
	seen := map[string]*Combination{}
	for _, c := range s.Combinations {
		for i, setting := range c.Settings {
			gap := effect.Heartbeat(under, c.File.Scenario, script.Key{Path: setting.Key, Value: setting.Value})
			if gap.Open() {
				return fmt.Errorf("cannot sweep %s: %s", c.Title(), gap.Reason)
			}
			if setting.Key != "cluster.heartbeat" {
				continue
			}
			cluster := &c.File.Scenario.Cluster
			used := under.Capabilities().Heartbeat(cluster.ElectionTimeout.Min, cluster.Heartbeat)
			effective := fmt.Sprint(c.Settings[:i], c.Settings[i+1:], used)
			if other := seen[effective]; other != nil {
				return fmt.Errorf("cannot sweep both %s and %s: the subject runs each with a heartbeat of %v",
					other.Title(), c.Title(), used)
			}
			seen[effective] = c
		}
	}
	return nil
}
