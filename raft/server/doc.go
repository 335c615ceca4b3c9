// Package server runs a [replica.Replica] as a real node, with the system clock, files on disk, and gRPC for peers and
// clients.
//
// # Goroutines
//
// One goroutine, the event loop, owns the replica. The others post events to its inbox:
//
//   - two disk goroutines, for the log and for snapshots;
//   - one sender per peer, and one receiver per incoming stream;
//   - one per client call or stream, which waits for responses.
//
// The loop hands all pending events to the replica as one batch, so under load many entries share one write, sync and
// message. The replica never blocks: its output is queued. A full peer queue drops messages, and Raft retransmits them.
// A full inbox applies back-pressure to peers, and a client stream is not read while too many of its responses are
// pending.
//
// # Data directory
//
//	node.json    node ID, and the cluster's name and identity
//	book.json    peer addresses
//	marks        counters by which peers recognize an older copy of the directory
//	lock         held by the running process
//	log.end      the position up to which the log is known to be durable
//	log/         segments and snapshots (packages wal and snapshot); segments may end in zeros
//
// A node with an empty log asks its peers whether it has participated before, since it may have lost votes and
// acknowledged entries. Peers share this knowledge with each other. If the only peer that knew is down, the node is
// mistaken for a new one. A node without peers waits for their calls instead. A node with a log and a new address first
// checks that it is not the copy of a running node.
//
// # Peer identity
//
// A peer stream starts with the cluster name, the protocol version, and both node IDs. On a mismatch the stream is
// rejected and both sides log the reason. With TLS, the certificate must name the node. Changed certificate files are
// reloaded for new connections.
//
// Clusters of the same name differ in a random identity, which their initial members agree on. Every call between nodes
// carries it as gRPC metadata, and a node rejects a caller whose data belongs to another cluster.
package server
