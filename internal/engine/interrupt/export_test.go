package interrupt

import "testing"

// EssentialProbes names the probes without which a trial does not count.
var EssentialProbes = []string{probeIdleRecovery, probeLeaders, probeRestart}

// SkipProbe makes a probe return at once, until the test ends.
func SkipProbe(t *testing.T, name string) {
	t.Cleanup(func() { probeTable = sweepProbes })
	probeTable = func() []sweepProbe {
		all := sweepProbes()
		for i := range all {
			if all[i].name == name {
				all[i].run = func(*sweepTrial) {}
			}
		}
		return all
	}
}
