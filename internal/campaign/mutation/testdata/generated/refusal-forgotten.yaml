name: fuzz-193
about: "Generated from the seed in its name."
duration: 14.293s
seeds: 193
cluster:
  nodes: 3
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  reads: index
  snapshot_every: 5
  snapshot_keep: 1
  max_appended: 100B
network:
  latency: 1ms..10ms
clients:
  count: 3
  rate: 10/s
  keys: 2
  mix: {get: 70%, put: 0%, append: 30%, cas: 0%, delete: 0%}
  timeout: 1s
  probe_stale: true
timeline:
  - at: 929.218ms
    await: {name: step-1, nodes: leader}
  - after: step-1
    await: {name: step-2, nodes: leader}
  - after: step-2
    await: {name: step-3, nodes: follower}
  - after: step-3
    timeout: node(step-3)
  - after: step-3
    await: {name: step-4, event: vote, within: 600ms}
  - after: step-4
    for: 1.068024s
    apply: 0s..92.162ms
    on: all
  - after: step-4
    for: 969.81ms
    partition: [[node(step-4)], rest]
  - after: step-4
    delay: 969.81ms
    timeout: node(step-4)
  - after: step-4
    delay: 969.81ms
    await: {name: step-5, event: elected, nodes: node(step-4), within: 600ms}
  - after: step-5
    delay: 497.179ms
    await: {name: step-6, nodes: follower}
  - after: step-6
    await: {name: step-7, nodes: follower}
  - after: step-7
    for: 2.4s
    until: step-9
    cut: {from: all, to: node(step-7)}
  - after: step-7
    burst: 3
  - after: step-7
    delay: 63ms
    snapshot: leader
  - after: step-7
    delay: 63ms
    await: {name: step-8, nodes: leader}
  - after: step-8
    burst: 12
  - after: step-8
    await: {name: step-9, event: write-ack, within: 600ms}
  - after: step-9
    delay: 5.704ms
    for: 2.4s
    until: step-11
    hold: {from: node(step-9), to: all, messages: [RequestPreVote]}
  - after: step-9
    delay: 5.704ms
    for: 32.643ms
    disk: {unsynced: lost}
    on: all
  - after: step-9
    delay: 5.704ms
    for: 32.643ms
    crash: all
  - after: step-9
    delay: 380.329ms
    join: {nodes: n4, as: learner}
  - after: step-9
    delay: 380.329ms
    await: {name: step-10, event: reconfigure, nodes: leader, within: 1.2s}
  - after: step-10
    await: {name: step-11, event: reconfigure, nodes: node(step-10), within: 300ms}
  - after: step-11
    for: 2.4s
    until: step-14
    hold: {from: node(step-11), to: rest, messages: [AppendEntries]}
  - after: step-11
    await: {name: step-12, nodes: leader}
  - after: step-12
    await: {name: step-13, nodes: leader}
  - after: step-13
    burst: 6
  - after: step-13
    await: {name: step-14, event: commit, within: 600ms}
  - after: step-14
    for: 1.068937s
    partition: [[node(step-14), n4], rest]
  - after: step-14
    delay: 1.068937s
    for: 600ms
    timers: {early: 150ms..300ms}
    on: node(step-14)
  - after: step-14
    delay: 1.068937s
    for: 600ms
    cut: {from: leader, to: rest}
  - after: step-14
    delay: 1.068937s
    await: {name: step-15, event: elected, nodes: node(step-14), within: 600ms}
  - after: step-15
    delay: 647.53ms
    await: {name: step-16, nodes: leader}
  - after: step-16
    await: {name: step-17, nodes: leader}
  - after: step-17
    burst: 3
  - after: step-17
    await: {name: step-18, event: commit, within: 600ms}
  - after: step-18
    for: 2.4s
    until: step-21
    hold: {from: node(step-18), to: rest, messages: [AppendEntries]}
  - after: step-18
    await: {name: step-19, nodes: leader}
  - after: step-19
    join: n5
  - after: step-19
    await: {name: step-20, event: reconfigure, nodes: leader, within: 1.2s}
  - after: step-20
    await: {name: step-21, event: commit, nodes: node(step-20), within: 300ms}
  - after: step-21
    for: 1.094868s
    partition: [[node(step-21), n4], rest]
  - after: step-21
    timeout: follower
  - after: step-21
    delay: 1.094868s
    timeout: node(step-21)
  - after: step-21
    delay: 1.094868s
    await: {name: step-22, event: elected, nodes: node(step-21), within: 600ms}
  - after: step-22
    delay: 285.72ms
    await: {name: step-23, nodes: follower}
  - after: step-23
    for: 2.4s
    until: step-25
    cut: {from: all, to: node(step-23)}
  - after: step-23
    burst: 6
  - after: step-23
    delay: 63ms
    snapshot: leader
  - after: step-23
    delay: 63ms
    join: n4
  - after: step-23
    delay: 63ms
    await: {name: step-24, event: reconfigure, nodes: leader, within: 1.2s}
  - after: step-24
    await: {name: step-25, event: reconfigure, nodes: node(step-24), within: 300ms}
  - after: step-25
    for: 10.5ms
    cut: {from: node(step-25), to: follower}
  - after: step-25
    for: 14.334ms
    disk: {unsynced: lost}
    on: node(step-25)
  - after: step-25
    for: 14.334ms
    crash: node(step-25)
  - after: step-25
    delay: 34.143ms
    timeout: node(step-25)
  - after: step-25
    delay: 34.143ms
    await: {name: step-26, event: step-down, within: 600ms}
  - after: step-26
    for: 1.2s
    disk: {sync: 0s..43.692ms, order: any}
    on: node(step-26)
  - after: step-26
    for: 1.140668s
    cut: {from: all, to: node(step-26)}
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
