# Messages wait on their way and then arrive all at once, in their order, from a time that has passed: appends and heartbeats of a
# leader that has been deposed meanwhile, votes for an election that is over, acknowledgements of entries that were replaced. Timers
# fire late and early, too.
#
# Wrong would be: a follower that goes by a leader of an earlier term; votes or acknowledgements that count in a term they are not
# of; entries that were replaced and come back.
name: held-messages
about: Messages are held until they are of the past, and then arrive all at once; nobody goes by them.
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
  - during: 2s..3s             # a leader speaks, and is heard by nobody until there is another
    hold: {from: leader, to: followers}
  - during: 4s..5s             # it is heard, and hears nobody
    hold: {from: followers, to: leader}
  - during: 6s..7s
    hold: {from: leader, to: follower}
  - repeat: 4
    every: 1500ms
    timeline:
      - during: 8s..8700ms     # every way, and votes among what waits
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
    commits: ">= 1"            # whom the leader does not reach may depose it more than once
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [term-changes, conflict-truncated, logs-diverge]
