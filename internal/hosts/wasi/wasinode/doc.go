// Package wasinode turns a WASI program that speaks Maelstrom's protocol into a subject.
//
// The program exchanges JSON lines on stdin and stdout. An init message gives it the node IDs, and it serves the lin-kv
// workload: read, write and cas. Its clock, randomness and disk are simulated, and a crash loses or tears unsynced
// writes.
//
// A node may report its Raft state in messages of type state to [Testbed].
package wasinode
