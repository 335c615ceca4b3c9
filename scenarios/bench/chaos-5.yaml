# Every kind of fault, in sequence and overlapping, while clients write. A majority always keeps its data, so every run
# must pass. Mutation tests start with this scenario. It is also a frozen benchmark input: do not change it.
name: chaos-5
duration: 20s
seeds: 1..1000

cluster:
  nodes: 5
  election_timeout: 100ms..200ms
  heartbeat: 25ms
  snapshot_every: 50
  snapshot_keep: 10
  snapshot_chunk: 1KiB
  segment_bytes: 4KiB
  session_ttl: 10s

network:
  latency: 1ms..10ms
  loss: 1%
  duplicate: 1%
  reorder: 1%

clients:
  count: 2
  rate: 30/s
  keys: 8
  mix: {get: 40%, put: 30%, append: 10%, cas: 15%, delete: 5%}

timeline:
  - repeat: 3
    every: 6s
    timeline:
      # A second of processes: crashed, two at once; a network that is faster than the disk, and a burst.
      - during: 500ms..1s
        crash: leader
      - during: 700ms..1100ms
        crash: random(2)
      - during: 1200ms..1300ms
        network: {latency: 20us..200us}
      - at: 1250ms
        burst: 40              # so much of it is written at once
      - during: 1250500us..1350ms
        crash: random(2)
      # The network.
      - during: 1400ms..1900ms
        partition: [minority, rest]
      - during: 1950ms..2300ms
        cut: {from: leader, to: follower}
      - during: 2100ms..2400ms
        pause: random(1)
      - during: 2200ms..2600ms
        hold: {from: random(2), to: rest}
      - during: 2400ms..2800ms
        network: {loss: 20%, duplicate: 10%, reorder: 20%, latency: 1ms..40ms}
      # Timers and clocks.
      - during: 2800ms..3s
        timeouts: {election: 5ms..20ms}
      - during: 2900ms..3s
        network: {latency: 20us..200us}
      - during: 2500ms..3s
        timers: {late: 0ms..10ms, early: 0ms..30ms}
        on: random(2)
      - at: 3050ms
        timeout: all
      - at: 3100ms
        burst: {requests: 20, within: 50ms}
      - during: 2s..3500ms
        clock: {drift: 3%, jump: 40ms}
        on: random(1)
      - during: 3s..4s
        clock: {drift: -3%, jump: -25ms}
        on: random(1)
      # Disks: slow, full, failing, and crashes that take or tear what they had not written.
      - during: 3300ms..4s
        disk: {sync: 2ms..30ms}
        on: random(2)
      - during: 3400ms..3500ms
        disk: {unsynced: torn}
      - during: 3450ms..3700ms
        crash: random(2)
      - during: 3800ms..4100ms
        disk: full
        on: random(1)
      - during: 4150ms..4400ms
        disk: {fail: sync, unsynced: lost}
        on: leader
      # Members: one leaves and one comes, leadership moves, snapshots are taken, amid a crash.
      - at: 4450ms
        join: n6
      - at: 4500ms
        snapshot: random(2)
      - at: 4700ms
        transfer: follower
      - during: 4800ms..5s
        crash: leader
      - at: 5050ms
        remove: n6
  # A log that rots and a disk that is erased, each while all the others remember.
  - at: 6100ms
    disk: {rot: log}
    on: n2
  - at: 6105ms
    burst: 5               # rot in the last write could not be told from an interrupted write
  - during: 6150ms..6300ms
    crash: n2
  - at: 6350ms
    wipe: n2
  - at: 6400ms
    join: n2
  - at: 12100ms
    wipe: n4
  - at: 12200ms
    join: n4
  - during: 19900ms..20s       # who comes after it has no client to write for
    crash: leader

expect:
  - always: safety
  - history: linearizable
  - liveness: core
  - by: end
    members: [n1, n2, n3, n4, n5]
  - by: end
    replicas: identical
