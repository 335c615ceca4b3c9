# n1's vote of term 2 is being synced, and its vote of term 3 is queued, when a snapshot replaces its log. It crashes
# between the two syncs, so it must not have sent the second vote.
name: vote-rides-ahead
duration: 2500ms
cluster: {nodes: 3, election_timeout: 10s, heartbeat: 20ms, snapshot_every: 1000, snapshot_keep: 1}
network: {latency: 1ms}
clients: {count: 1, rate: 1/s, mix: {put: 100%}, timeout: 50ms}
timeline:
  - {at: 10ms, timeout: n3}
  - {during: 100ms..1s, partition: [[n1], rest]}
  - {at: 200ms, burst: 10}
  - {at: 800ms, snapshot: [n2, n3]}
  - {at: 1s, disk: {sync: 50ms, order: any, unsynced: lost}, on: n1}
  - {at: 1s, await: {name: received, event: snapshot-received, nodes: n1}}
  - {after: received, delay: 10ms, for: 10ms, disk: {sync: 500ms}, on: n1}
  - {after: received, delay: 10ms, timeout: n2}
  - {after: received, delay: 30ms, timeout: n3}
  - {after: received, delay: 535ms, for: 100ms, crash: n1}
