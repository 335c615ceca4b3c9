// Package replica combines the consensus core (raft), the write-ahead log (wal), snapshots (snapshot) and the key-value
// store (kv) into one event-driven node. All I/O goes through [Env].
//
// The simulator implements Env with virtual clocks and faulty networks and disks, and the server with real ones. The
// replica code is the same in both, so bugs found in simulation apply to the server. To test another Raft at this
// level, implement [Process].
//
// A replica sends a vote or an acknowledgement only after the corresponding write is durable.
package replica
