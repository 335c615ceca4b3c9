// Package sim is a deterministic discrete-event simulator for clusters. It provides virtual time, clients, a network
// that loses, duplicates, delays and reorders messages, and disks that lose unsynced data in a crash. Events run one at
// a time on the caller's goroutine.
//
// # Usage
//
// Create a simulation with [New], add nodes with [World.AddNode] and clients with [World.AddHost], then call
// [World.RunUntil] or [World.Step]. A node implements [Process] and is started by a [Boot]; raftsim/raft/replica is an
// example. Inject faults by calling World methods between events or from a [World.At] callback. Observe the run with
// [Hooks].
//
// # Determinism
//
// The same seed, calls and processes produce the same events on any machine, and [World.Fingerprint] identifies the
// run. This requires that processes take randomness and time only from [Env], start no goroutines, and do not depend on
// map order. Each decision site has its own named random stream, so an extra draw at one site does not affect the
// others.
//
// # Fault model
//
// A message may arrive late, twice or never. A crash may keep, lose or tear unsynced data and directory changes, but
// never synced ones. A random draw of 0 always selects the fault-free choice. A panic in a process is recovered, ends
// the simulation and is reported by [World.Failure].
package sim
