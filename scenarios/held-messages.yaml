# Messages are held and later delivered together, in order: appends and heartbeats from a deposed leader, votes from a
# finished election, and acknowledgements of overwritten entries. Timers also fire early and late.
#
# Catches: a follower that obeys a leader of an earlier term; votes or acknowledgements counted in the wrong term;
# overwritten entries that reappear.
name: held-messages
about: Messages are held until they are stale, then delivered all at once.
duration: 16s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 200
  snapshot_keep: 20

network:
  latency: 1ms..10ms
  loss: 1%

clients:
  count: 4
  rate: 50/s
  keys: 8
  mix: {get: 30%, put: 50%, append: 10%, cas: 10%}

timeline:
  - during: 2s..3s             # the leader's messages arrive only after the next election
    hold: {from: leader, to: followers}
  - during: 4s..5s             # the leader can send but not receive
    hold: {from: followers, to: leader}
  - during: 6s..7s
    hold: {from: leader, to: follower}
  - repeat: 4
    every: 1500ms
    timeline:
      - during: 8s..8700ms     # all links, votes included
        hold: {from: random(2), to: rest}
      - at: 8100ms
        timeout: random(2)
      - during: 8300ms..8900ms
        hold: {from: all, to: leader}
      - during: 8500ms..8800ms
        crash: random(1)
  - during: 14s..15s
    timers: {late: 0ms..20ms}
  - during: 14500ms..15500ms
    timers: {early: 0ms..200ms}
    on: random(2)

expect:
  - always: safety
  - history: linearizable
  - by: 2s
    leader: elected
  - during: 2s..3s
    commits: ">= 1"
  - during: 6s..7s
    commits: ">= 1"            # a node that the leader cannot reach may depose it repeatedly
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [term-changes, conflict-truncated, logs-diverge]
