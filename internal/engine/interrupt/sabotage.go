package interrupt

// EssentialProbes names the probes without which a trial does not count.
func EssentialProbes() []string { return []string{probeIdleRecovery, probeLeaders, probeRestart} }

// SkipProbe makes a probe return at once, until restore is called. It is for tests, while no simulation is running.
func SkipProbe(name string) (restore func()) {
	setProbeTable(func() []sweepProbe {
		all := sweepProbes()
		for i := range all {
			if all[i].name == name {
				all[i].run = func(*sweepTrial) {}
			}
		}
		return all
	})
	return func() { setProbeTable(sweepProbes) }
}

func setProbeTable(table func() []sweepProbe) {
	// determinism: only tests replace the table, between runs
	probeTable = table
}
