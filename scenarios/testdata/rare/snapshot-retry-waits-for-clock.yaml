# n1's disk is full when a snapshot arrives, and its clock is then set back. It must still retry the write soon,
# because the leader needs it for a majority.
name: snapshot-retry-waits-for-clock
duration: 3s
cluster: {nodes: 3, pre_vote: true, snapshot_every: 5, snapshot_keep: 1}
network: {latency: 1ms}
clients: {count: 1, rate: 40/s, mix: {put: 100%}, timeout: 50ms}
timeline:
  - {at: 10ms, timeout: n3}
  - {during: 100ms..1s, partition: [[n1], rest]}
  - {during: 900ms..1500ms, disk: full, on: n1}
  - {at: 1500ms, clock: {jump: -3m}, on: n1}
  - {at: 1600ms, crash: n2}
expect:
  - {during: 2s..3s, commits: "> 0"}
