# Everything breaks and stays broken; then a quorum, drawn anew for each seed, is healed and nothing else. The others go on
# timing out in a hundredth of the time, on slow and lossy links, and hear nobody: they may not keep that
# quorum from electing a leader, finishing what was taken in, and serving a client.
#
# Wrong would be: a leader that steps down for somebody who cannot hear it (Raft dissertation §4.2.3, §9.6); entries that
# are never sent again to who has missed them; a follower whose log is never brought to agree with the leader's.
name: half-healed
about: Everything breaks and stays broken but a quorum, which has to get on within three seconds.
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
    partition: [[leader], rest]         # its log grows apart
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
