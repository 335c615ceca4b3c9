# The deposed n1 has a long log, and is syncing a new term when a snapshot replaces that log. The sync ends afterwards,
# and must not count for entries that the new log lacks.
name: write-of-the-log-that-was
duration: 2s
cluster: {nodes: 3, election_timeout: 10s, heartbeat: 20ms, snapshot_every: 1000, snapshot_keep: 1}
network: {latency: 1ms}
clients: {count: 1, rate: 1/s, mix: {put: 100%}, timeout: 5s}
timeline:
  - {during: 0s..90ms, timeouts: {election: 40ms..70ms}, on: n1} # TestLifeCycleOfEveryCheck needs a random timeout
  - {during: 100ms..1s, partition: [[n1], rest]}
  - {at: 200ms, burst: 60}
  - {at: 500ms, timeout: n2}
  - {at: 600ms, timeout: n3}
  - {at: 700ms, timeout: n2}
  - {at: 800ms, snapshot: [n2, n3]}
  - {at: 1s, disk: {sync: 50ms, order: any}, on: n1}
  - {at: 1s, await: {name: received, event: snapshot-received, nodes: n1}}
  - {after: received, delay: 70ms, for: 10ms, disk: {sync: 500ms}, on: n1}
  - {after: received, delay: 70ms, for: 700ms, cut: {from: all, to: n1, messages: [AppendEntries]}}
  - {after: received, delay: 70ms, timeout: n3}
expect:
  - always: safety
