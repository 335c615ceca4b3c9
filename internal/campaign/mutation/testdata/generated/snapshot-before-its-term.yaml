name: fuzz-85
about: "Generated from the seed in its name."
duration: 14.769s
seeds: 85
cluster:
  nodes: 3
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  check_quorum: true
  snapshot_every: 5
  snapshot_chunk: 4096B
  session_ttl: 3s
  max_append_bytes: 64B
  max_apply: 3
  snapshot_write: 64B
network:
  latency: 5ms..20ms
  loss: 3%
  duplicate: 1%
  reorder: 15%
clients:
  count: 2
  rate: 20/s
  keys: 8
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 2.4s
  reads_anywhere: true
  probe_stale: true
timeline:
  - at: 1.095134s
    await: {name: step-1, nodes: leader}
  - after: step-1
    join: {nodes: n4, as: learner}
  - after: step-1
    delay: 300ms
    await: {name: step-2, nodes: leader}
  - after: step-2
    await: {name: step-3, nodes: leader}
  - after: step-3
    for: 1.251976s
    partition: [[node(step-3)], rest]
  - after: step-3
    burst: 15
  - after: step-3
    delay: 1.128976s
    burst: 12
  - after: step-3
    delay: 1.251976s
    snapshot: leader
  - after: step-3
    delay: 1.251976s
    for: 1.2s
    disk: {sync: 0s..160.452ms, order: any}
    on: node(step-3)
  - after: step-3
    delay: 1.251976s
    await: {name: step-4, event: compact, nodes: node(step-3), within: 600ms}
  - after: step-4
    snapshot: node(step-4)
  - after: step-4
    for: 882.187ms
    hold: {from: n1, to: node(step-4)}
  - after: step-4
    for: 867.978ms
    hold: {from: n2, to: node(step-4)}
  - after: step-4
    for: 856.136ms
    hold: {from: n3, to: node(step-4)}
  - after: step-4
    delay: 30.516ms
    for: 856.009ms
    hold: {from: node(step-4), to: rest}
  - after: step-4
    delay: 927.525ms
    transfer: node(step-4)
  - after: step-4
    delay: 927.525ms
    await: {name: step-5, event: elected, nodes: node(step-4), within: 600ms}
  - after: step-5
    delay: 103.159ms
    await: {name: step-6, nodes: leader}
  - after: step-6
    for: 1.23644s
    partition: [[node(step-6)], rest]
  - after: step-6
    burst: 30
  - after: step-6
    delay: 1.11344s
    burst: 12
  - after: step-6
    delay: 1.23644s
    snapshot: leader
  - after: step-6
    delay: 1.23644s
    for: 1.2s
    disk: {sync: 0s..179.037ms, order: any}
    on: node(step-6)
  - after: step-6
    delay: 1.23644s
    await: {name: step-7, event: compact, nodes: node(step-6), within: 600ms}
  - after: step-7
    delay: 25.179ms
    for: 20.5ms
    cut: {from: node(step-7), to: follower}
  - after: step-7
    delay: 25.179ms
    for: 259.788ms
    disk: {unsynced: lost}
    on: node(step-7)
  - after: step-7
    delay: 25.179ms
    for: 259.788ms
    crash: node(step-7)
  - after: step-7
    delay: 311.128ms
    timeout: node(step-7)
  - after: step-7
    delay: 311.128ms
    await: {name: step-8, event: elected, nodes: node(step-7), within: 600ms}
  - after: step-8
    delay: 85.517ms
    for: 815.234ms
    partition: [[node(step-8)], rest]
  - after: step-8
    delay: 85.517ms
    burst: 30
  - after: step-8
    delay: 777.751ms
    burst: 6
  - after: step-8
    delay: 900.751ms
    snapshot: leader
  - after: step-8
    delay: 900.751ms
    for: 1.2s
    disk: {sync: 0s..241.672ms, order: any}
    on: node(step-8)
  - after: step-8
    delay: 900.751ms
    await: {name: step-9, event: snapshot-received, nodes: node(step-8), within: 600ms}
  - after: step-9
    delay: 26.27ms
    snapshot: node(step-9)
  - after: step-9
    delay: 26.27ms
    for: 1.28192s
    partition: [[node(step-9), n4], rest]
  - after: step-9
    delay: 1.30819s
    for: 600ms
    timers: {early: 150ms..300ms}
    on: node(step-9)
  - after: step-9
    delay: 1.30819s
    for: 600ms
    cut: {from: leader, to: rest}
  - after: step-9
    delay: 1.30819s
    await: {name: step-10, event: elected, nodes: node(step-9), within: 600ms}
  - after: step-10
    delay: 546.88ms
    await: {name: step-11, nodes: follower}
  - after: step-11
    await: {name: step-12, nodes: leader}
  - after: step-12
    for: 831.206ms
    partition: [[node(step-12)], rest]
  - after: step-12
    burst: 4
  - after: step-12
    delay: 708.206ms
    burst: 12
  - after: step-12
    delay: 831.206ms
    snapshot: leader
  - after: step-12
    delay: 831.206ms
    for: 1.2s
    disk: {sync: 0s..147.072ms, order: any}
    on: node(step-12)
  - after: step-12
    delay: 831.206ms
    await: {name: step-13, event: compact, nodes: node(step-12), within: 600ms}
  - after: step-13
    transfer: follower
  - after: step-13
    delay: 49.664ms
    transfer: follower
  - after: step-13
    delay: 161.134ms
    transfer: node(step-13)
  - after: step-13
    delay: 161.134ms
    await: {name: step-14, event: elected, nodes: node(step-13), within: 600ms}
  - after: step-14
    delay: 7.745ms
    await: {name: step-15, nodes: leader}
  - after: step-15
    for: 812.072ms
    partition: [[node(step-15)], rest]
  - after: step-15
    burst: 4
  - after: step-15
    delay: 689.072ms
    burst: 3
  - after: step-15
    delay: 812.072ms
    snapshot: leader
  - after: step-15
    delay: 812.072ms
    await: {name: step-16, event: snapshot-received, nodes: node(step-15), within: 600ms}
  - after: step-16
    delay: 12.284ms
    transfer: follower
  - after: step-16
    delay: 37.693ms
    transfer: follower
  - after: step-16
    delay: 106.106ms
    timeout: follower
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
