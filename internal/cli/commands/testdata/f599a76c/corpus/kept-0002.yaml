name: fuzz-3
about: "Generated from the seed in its name."
duration: 2.36s
seeds: 3
cluster:
  nodes: 3
  election_timeout: 150ms..170ms
  heartbeat: 40ms
  pre_vote: true
  check_quorum: true
  reads: index
  snapshot_every: 5
  snapshot_keep: 10
  snapshot_chunk: 256B
  max_append_bytes: 1B
  max_apply: 10
  max_reads: 1
  max_appended: 1000B
network:
  latency: 1ms..10ms
  duplicate: 1%
clients:
  count: 2
  rate: 10/s
  keys: 8
  mix: {get: 40%, put: 30%, append: 10%, cas: 15%, delete: 5%}
  timeout: 100ms
timeline:
  - at: 0s
    clock: {jump: 24h0m0s}
    on: n3
  - during: 10ms..1.072s
    pause: leader
  - during: 25ms..715ms
    network: {latency: 61ms..67.1ms, from: [n2], to: [n3, n1]}
  - during: 25ms..715ms
    network: {latency: 61ms..67.1ms, from: [n3, n1], to: [n2]}
  - during: 500ms..529ms
    pause: leader
  - at: 693ms
    crash: n2
  - during: 1.135s..1.624s
    pause: followers
  - during: 1.395s..1.459s
    crash: minority
  - at: 1.684s
    restart: all
  - at: 2.058s
    remove: n1
  - at: 2.229s
    join: n1
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
