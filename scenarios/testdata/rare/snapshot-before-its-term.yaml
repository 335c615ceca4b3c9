# n3 learns of term 2 from a heartbeat that it rejects. The snapshot of that term arrives before the term is synced.
name: snapshot-before-its-term
duration: 2s
cluster: {nodes: 3, election_timeout: 10s, heartbeat: 20ms, snapshot_every: 1000, snapshot_keep: 10}
network: {latency: 1ms}
clients: {count: 1, rate: 0/s, mix: {put: 100%}}
timeline:
  - {at: 10ms, timeout: n1}
  - {during: 100ms..1s, partition: [[n3], rest]}
  - {at: 200ms, burst: 30}
  - {at: 500ms, timeout: n2}
  - {at: 800ms, snapshot: n2}
  - {at: 1s, network: {latency: 50ms}, on: n3}
  - {at: 1s, disk: {order: any}, on: n3} # only the mutant has a sync that can overtake
  - {during: 1s..1100ms, disk: {sync: 500ms}, on: n3}
expect:
  - replicas: identical
