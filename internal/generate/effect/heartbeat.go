package effect

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// LongHeartbeats returns a warning for each key of a scenario that has a [Heartbeat] gap.
func LongHeartbeats(under *subject.Subject, file string, keys []script.Key, s *script.Scenario) []string {
	return warnings(file, keys, "has no effect", func(key script.Key) capability.Gap { return Heartbeat(under, s, key) })
}

// Heartbeat returns a gap if a key states a heartbeat that the subject refuses with an election timeout of the
// scenario.
func Heartbeat(under *subject.Subject, s *script.Scenario, key script.Key) (gap capability.Gap) {
	isHeartbeat := key.Path == "cluster.heartbeat" || strings.HasSuffix(key.Path, ".timeouts.heartbeat")
	if !isHeartbeat || under.Capabilities().MinHeartbeats == 0 {
		return gap
	}
	stated, _ := parseRange(key.Value)
	check := func(election, heartbeat time.Duration) {
		if used := under.Capabilities().Heartbeat(election, heartbeat); heartbeat == stated && used < stated {
			gap.Reason = fmt.Sprintf("with an election timeout of %v, the server accepts at most %v, and runs with that",
				election, used)
		}
	}
	for _, e := range s.Timeline {
		if a, ok := e.Action.(script.SetTimeouts); ok {
			check(cmp.Or(a.Election, &s.Cluster.ElectionTimeout).Min, cmp.Or(a.Heartbeat, s.Cluster.Heartbeat))
		}
	}
	check(s.Cluster.ElectionTimeout.Min, s.Cluster.Heartbeat)
	return gap
}
