name: fuzz-1316
about: "Generated from the seed in its name."
duration: 3s
seeds: 1316
cluster:
  nodes: 7
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  pre_vote: true
  check_quorum: true
  snapshot_every: 5
  snapshot_keep: 1
  segment_bytes: 1B
  max_entries: 7
  snapshot_write: 1000B
network:
  latency: 1ms
  duplicate: 1%
clients:
  count: 2
  rate: 40/s
  keys: 2
  mix: {get: 80%, put: 20%, append: 0%, cas: 0%, delete: 0%}
  timeout: 100ms
timeline:
  - during: 9ms..1.114s
    hold: {from: n7, to: n4}
  - at: 280ms
    timeout: majority
  - during: 363ms..1.108s
    partition: [[n2], rest]
  - during: 434ms..448ms
    disk: {unsynced: torn, crash: 20}
    on: all
  - during: 555ms..558ms
    hold: {from: n3, to: n6}
  - at: 566ms
    burst: 20
  - during: 570ms..780ms
    disk: {unsynced: kept}
    on: all
  - during: 718ms..1.207s
    crash: candidate
  - during: 850ms..1.518s
    disk: {sync: 1ms..20ms, crash: 20}
    on: followers
  - during: 888ms..2.134s
    disk: {sync: 1ms..60ms}
    on: all
  - during: 905ms..1.181s
    crash: followers
  - at: 910ms
    burst: 10
  - during: 922ms..2.325s
    disk: {sync: 1ms..60ms}
    on: all
  - during: 1.031s..1.214s
    pause: leader
  - during: 1.058s..1.636s
    disk: {sync: 10ms..60ms}
    on: n2
  - at: 1.068s
    snapshot: n2
  - during: 1.088s..1.134s
    crash: majority
  - during: 1.122s..1.325s
    crash: minority
  - during: 1.147s..1.195s
    crash: majority
  - during: 1.184s..1.261s
    crash: followers
  - during: 1.275s..1.636s
    disk: full
    on: n2
  - during: 1.279s..1.472s
    crash: followers
  - during: 1.355s..1.385s
    crash: minority
  - at: 1.583s
    timeout: n5
  - during: 1.636s..2.567s
    pause: minority
  - during: 1.699s..1.733s
    partition: [[n7], rest]
  - at: 1.902s
    burst: {requests: 40, within: 50ms}
  - during: 1.909s..1.914s
    crash: candidate
  - during: 1.954s..1.969s
    disk: {fail: sync}
    on: minority
  - during: 2.161s..2.164s
    disk: full
    on: follower
  - during: 2.251s..2.273s
    disk: {unsynced: lost, crash: 1}
    on: followers
  - during: 2.457s..2.504s
    clock: {drift: 20%}
    on: leader
  - during: 2.696s..2.774s
    disk: {sync: 5ms..50ms, unsynced: torn}
    on: all
  - during: 2.725s..3s
    crash: candidate
  - during: 2.944s..2.965s
    disk: full
    on: followers
  - when: {gets: ">= 1"}
    for: 236ms
    partition: [[leader], rest]
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
