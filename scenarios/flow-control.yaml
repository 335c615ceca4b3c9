# Windows and back-pressure (Raft dissertation §10.2.2): few messages and few bytes may be on their way to a follower, and a leader
# takes only so much beyond what is committed. Large values come in bursts, over links that are slow and lossy and while
# majorities are cut off, so that the leader is full and says so; clients wait and ask again.
#
# Wrong would be: a leader that takes in without end what it cannot commit; a request that was turned away and takes
# effect all the same; a window that never opens again after a loss, or that lets a slow follower hold up the others.
name: flow-control
about: Small windows and a leader that turns clients away when it is full; bursts of large values over slow and lossy links.
duration: 14s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  max_inflight: 4
  max_inflight_bytes: 4KiB
  max_uncommitted_bytes: 16KiB

network:
  latency: 1ms..10ms
  loss: 2%

clients:
  count: 4
  rate: 40/s
  keys: 8
  mix: {get: 20%, put: 70%, cas: 10%}
  value_size: 1KiB

timeline:
  - at: 1500ms
    burst: 60
  - during: 3s..4500ms         # a follower that is slow
    network: {latency: 60ms..90ms}
    on: follower
  - during: 5s..6500ms
    partition: [[leader], rest]
  - during: 7s..8s             # what is sent gets lost for the most part
    network: {loss: 50%}
  - at: 8s
    burst: {requests: 60, within: 200ms}
  - during: 9s..10s            # no majority: the leader fills up
    crash: [follower, random(2)]
  - at: 9100ms
    burst: 60

expect:
  - always: safety
  - history: linearizable
  - by: 1500ms
    leader: elected
  - during: 10s..14s
    commits: ">= 100"
  - by: end
    replicas: identical
  - sometimes: [minority-leader-steps-down, retry-deduplicated, turned-away]
