package capability

import "time"

// The host of a subject with [Clerks] and the tests that aim at its checks share these values.
const (
	// NeverSnapshot is the snapshot_every from which such a service is told to take no snapshots.
	NeverSnapshot = 1_000_000
	// HandlerLimit is the time within which a handler must return once the index of its entry has been applied. The
	// tests of MIT's lab allow 4 s from the end of a partition, for the retry too.
	HandlerLimit = 6 * time.Second
)
