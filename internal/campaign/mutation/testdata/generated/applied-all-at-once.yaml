name: fuzz-40
about: "Generated from the seed in its name."
duration: 7.227s
seeds: 40
cluster:
  nodes: 3
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  pre_vote: true
  snapshot_every: 3
  segment_bytes: 1B
  max_entries: 7
  max_apply: 1
network:
  latency: 1ms..30ms
clients:
  count: 3
  rate: 10/s
  keys: 8
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 2.4s
  probe_stale: true
timeline:
  - at: 981.401ms
    await: {name: step-1, nodes: leader}
  - during: 6.575s..6.754s
    disk: {sync: 5ms..50ms, unsynced: kept}
    on: all
  - during: 6.689s..6.785s
    crash: all
  - after: step-1
    join: {nodes: n4, as: learner}
  - after: step-1
    delay: 300ms
    await: {name: step-2, nodes: follower}
  - after: step-2
    await: {name: step-3, nodes: follower}
  - after: step-3
    for: 2.4s
    until: step-5
    cut: {from: all, to: node(step-3)}
  - after: step-3
    burst: 12
  - after: step-3
    delay: 183ms
    snapshot: leader
  - after: step-3
    delay: 183ms
    await: {name: step-4, nodes: leader}
  - after: step-4
    for: 1.226895s
    partition: [[node(step-4)], rest]
  - after: step-4
    burst: 15
  - after: step-4
    delay: 1.043895s
    burst: 6
  - after: step-4
    delay: 1.226895s
    snapshot: leader
  - after: step-4
    delay: 1.226895s
    for: 1.2s
    disk: {sync: 0s..259.494ms, order: any}
    on: node(step-4)
  - after: step-4
    delay: 1.226895s
    await: {name: step-5, event: compact, nodes: node(step-4), within: 600ms}
  - after: step-5
    for: 1.2s
    disk: {sync: 0s..122.08ms, order: any}
    on: node(step-5)
  - after: step-5
    transfer: follower
  - after: step-5
    delay: 39.614ms
    transfer: follower
  - after: step-5
    delay: 41.788ms
    await: {name: step-6, nodes: leader}
  - after: step-6
    for: 800.821ms
    partition: [[node(step-6)], rest]
  - after: step-6
    burst: 30
  - after: step-6
    delay: 617.821ms
    burst: 6
  - after: step-6
    delay: 800.821ms
    snapshot: leader
  - after: step-6
    delay: 800.821ms
    for: 1.2s
    disk: {sync: 0s..261.003ms, order: any}
    on: node(step-6)
  - after: step-6
    delay: 800.821ms
    await: {name: step-7, event: snapshot-received, nodes: node(step-6), within: 600ms}
  - after: step-7
    delay: 10.765ms
    timeout: follower
  - after: step-7
    delay: 33.427ms
    await: {name: step-8, nodes: leader}
  - after: step-8
    for: 961.903ms
    partition: [[node(step-8)], rest]
  - after: step-8
    burst: 4
  - after: step-8
    delay: 778.903ms
    burst: 3
  - after: step-8
    delay: 961.903ms
    snapshot: leader
  - after: step-8
    delay: 961.903ms
    await: {name: step-9, event: compact, nodes: node(step-8), within: 600ms}
  - after: step-9
    for: 30.5ms
    cut: {from: node(step-9), to: follower}
  - after: step-9
    for: 283.26ms
    disk: {unsynced: lost}
    on: node(step-9)
  - after: step-9
    for: 283.26ms
    crash: node(step-9)
  - after: step-9
    delay: 329.361ms
    timeout: node(step-9)
  - after: step-9
    delay: 329.361ms
    await: {name: step-10, event: elected, nodes: node(step-9), within: 600ms}
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
