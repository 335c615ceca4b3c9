// Package maelstrom implements Maelstrom's protocol and its lin-kv workload, independent of how a program is executed.
//
// A [Node] translates between one process's standard streams and the simulation. [Clients] encodes requests and decodes
// replies, and can be used alone. A [Profile] describes the timing of a program and the optional messages it accepts.
//
// The reference is github.com/jepsen-io/maelstrom: doc/protocol.md, resources/errors.edn, and client.clj, net.clj and
// workload/lin_kv.clj under src/maelstrom. The extensions are documented in docs/reference/maelstrom.md.
package maelstrom
