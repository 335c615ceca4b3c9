package capability

import "strings"

// The operations that a client without [Sessions] may have besides reads and writes. They take the highest bits.
const (
	// Deletes: clients can remove a key.
	Deletes Capability = 1 << (63 - iota)
	// Appends: clients can append to a value.
	Appends
	// Increments: clients can add 1 to a counter, and read it.
	Increments
)

// CounterPrefix starts the key of each counter. Clients only increment and read such keys, because a store with
// [Increments] may keep its counters apart from other values.
const CounterPrefix = "counter"

// IsCounter reports whether a key is that of a counter.
func IsCounter(key string) bool { return strings.HasPrefix(key, CounterPrefix) }
