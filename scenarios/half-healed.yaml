# Faults hit the whole cluster, and then only a quorum, chosen by the seed, is healed. The other nodes keep timing out
# 100 times too fast, on slow and lossy links, and receive nothing. They must not stop the quorum from electing a
# leader, committing pending entries and serving a client.
#
# Catches: a leader deposed by a node that cannot receive its messages (Raft dissertation §4.2.3, §9.6); lost entries
# that are never resent; a follower whose log is never repaired.
name: half-healed
about: Only a quorum is healed; it must make progress within three seconds.
duration: 8s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  check_quorum: true
  snapshot_every: 200
  snapshot_keep: 20

network:
  latency: 1ms..10ms
  loss: 2%

clients:
  count: 4
  rate: 50/s
  keys: 8
  mix: {get: 30%, put: 50%, append: 10%, cas: 10%}

timeline:
  - at: 2s
    partition: [[leader], rest]         # the leader's log diverges
  - at: 3s
    crash: follower
  - at: 4s
    cut: {from: all, to: leader}
  - at: 5s
    pause: random(1)
  - at: 6s
    network: {latency: 50ms..200ms, loss: 30%, reorder: 30%}
  - at: 7s
    timeouts: {election: 3ms..9ms, heartbeat: 2ms}
  - at: 7500ms
    clock: {drift: 30%}
    on: [n1, n2]

expect:
  - always: safety
  - history: linearizable
  - liveness: {within: 3s}
  - by: end
    leader: elected
