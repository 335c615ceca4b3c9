name: fuzz-1
about: "Drawn from the seed of its name."
duration: 2.173s
seeds: 1
cluster:
  nodes: 2
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  pre_vote: true
  check_quorum: true
  reads: index
  snapshot_every: 100
  snapshot_keep: 10
  snapshot_chunk: 256B
  session_ttl: 3s
  max_append_bytes: 64B
  max_entries: 2
  max_apply: 3
  snapshot_write: 66B
network:
  latency: 1ms
  duplicate: 20%
  reorder: 15%
clients:
  count: 6
  rate: 20/s
  keys: 4
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 100ms
  value_size: 200B
timeline:
  - at: 155.65ms
    join: {nodes: [n3, n4], as: learner}
  - during: 336ms..1.326s
    timeouts: {election: 50ms..100ms}
    on: all
  - during: 370ms..692ms
    crash: leader
  - during: 670ms..1.917s
    disk: {sync: 1ms..60ms}
    on: all
  - during: 717ms..815ms
    crash: leader
  - during: 843ms..962ms
    partition: [n1, n2]
  - during: 870ms..917ms
    crash: follower
  - at: 890ms
    burst: {requests: 10, within: 300ms}
  - during: 920ms..1.064s
    crash: follower
  - during: 923ms..931ms
    crash: n1
  - during: 948ms..1.12s
    crash: n1
  - during: 949.333333ms..1.481933333s
    partition: [[n3, n4, leader], rest]
  - during: 1.017s..1.028s
    timeouts: {election: 5ms..20ms}
    on: leader
  - during: 1.07s..1.081s
    crash: follower
  - during: 1.079s..1.093s
    partition: [[leader], rest]
  - during: 1.111s..1.144s
    crash: follower
  - during: 1.15s..1.305s
    crash: n1
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
