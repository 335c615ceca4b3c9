package maelstrom_test

import (
	"testing"

	"raftsim/internal/selftest/scenariotest"
)

func TestEveryKeyTakesEffectOrIsReported(t *testing.T) {
	// The program is a store without peers, timers or files.
	scenariotest.CheckKeys(t, subjectOf(t, correct), `^(cluster|clients|expect|timeline\.(configure|timeouts))\.`,
		"cluster.election_timeout", "cluster.heartbeat", "cluster.disk", "cluster.disk_sync")
}
