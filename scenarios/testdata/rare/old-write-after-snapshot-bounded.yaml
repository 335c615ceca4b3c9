# The deposed n1 has a long log, and is syncing a new term when a snapshot replaces that log. The sync does not cover
# the entries that follow the snapshot, so n1 must not have acknowledged them when it crashes.
name: old-write-after-snapshot-bounded
duration: 2500ms
cluster: {nodes: 3, election_timeout: 10s, heartbeat: 20ms, snapshot_every: 1000, snapshot_keep: 1}
network: {latency: 1ms}
clients: {count: 1, rate: 1/s, mix: {put: 100%}, timeout: 5s}
timeline:
  - {at: 10ms, timeout: n1}
  - {during: 100ms..1s, partition: [[n1], rest]}
  - {at: 200ms, burst: 60}
  - {at: 500ms, timeout: n2}
  - {at: 600ms, timeout: n3}
  - {at: 700ms, timeout: n2}
  - {at: 800ms, snapshot: [n2, n3]}
  - {at: 1s, disk: {sync: 50ms, order: any, unsynced: lost}, on: n1}
  - {at: 1s, await: {name: received, event: snapshot-received, nodes: n1}}
  - {after: received, delay: 70ms, for: 10ms, disk: {sync: 500ms}, on: n1}
  - {after: received, delay: 70ms, for: 200ms, cut: {from: all, to: n1, messages: [AppendEntries]}}
  - {after: received, delay: 70ms, timeout: n3}
  - {after: received, delay: 595ms, for: 100ms, crash: n1}
