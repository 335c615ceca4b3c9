name: fuzz-177
about: "Generated from the seed in its name."
duration: 2.249s
seeds: 177
cluster:
  nodes: 5
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 300ms
  clock_drift: 10%
network:
  latency: 1ms..30ms
  loss: 8%
  duplicate: 5%
  reorder: 5%
clients:
  count: 6
  rate: 20/s
  keys: 4
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 200ms
  reads_anywhere: true
timeline:
  - at: 0s
    clock: {jump: 24h0m0s}
    on: n1
  - at: 0s
    clock: {jump: 24h0m0s}
    on: n3
  - at: 0s
    clock: {jump: 1s}
    on: n4
  - at: 0s
    clock: {jump: 1s}
    on: n5
  - during: 11ms..467ms
    disk: full
    on: majority
  - during: 146ms..1.207s
    pause: majority
  - during: 155ms..573ms
    network: {duplicate: 5%}
    on: follower
  - during: 305ms..494ms
    network: {loss: 5%, duplicate: 90%, reorder: 90%}
    on: leader
  - during: 447ms..455ms
    disk: full
    on: candidate
  - during: 677ms..778ms
    pause: minority
  - during: 1.259s..1.68s
    cut: {from: leader, to: follower}
  - during: 1.817s..2.249s
    cut: {from: leader, to: followers}
  - during: 1.917s..2.249s
    cut: {from: leader, to: follower}
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
