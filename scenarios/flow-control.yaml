# Flow control and back-pressure (Raft dissertation §10.2.2). Few messages and bytes may be in flight to a follower,
# and the leader limits its uncommitted log. Bursts of large values arrive while links are slow or lossy, or the
# leader has no quorum. The leader replies that it is busy, and clients retry.
#
# Catches: an unbounded uncommitted log; a rejected request that takes effect; a window that stays closed after a
# loss; a slow follower that delays the others.
name: flow-control
about: Bursts of large values meet small windows and back-pressure on slow, lossy links.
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
  - during: 3s..4500ms         # a slow follower
    network: {latency: 60ms..90ms}
    on: follower
  - during: 5s..6500ms
    partition: [[leader], rest]
  - during: 7s..8s             # most messages are lost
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
