# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. snapshot-on-a-slow-link.mutant reverts the fix and makes this scenario fail.
#
# n3 needs a snapshot of about 160 KiB, and its distant link carries 512 KiB before the deadline. The bug: the leader
# took the replies to earlier heartbeats for a sign of loss, and sent the snapshot again while it was still in flight.
name: snapshot-on-a-slow-link
about: A distant follower receives a snapshot once, at the speed of its link.
duration: 12s
seeds: 1..200
cluster: {nodes: 3, election_timeout: 3s..6s, heartbeat: 50ms, pre_vote: true}
clients: {count: 2, rate: 10/s, keys: 1000, mix: {put: 100%}, value_size: 1KiB}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 200ms..8s, crash: n3}
  - {at: 7900ms, snapshot: n1}
  - {at: 8s, network: {bandwidth: 128KiB/s, latency: 200ms, to: n3}}
expect:
  - always: safety
  - by: 12s
    lag: "< 25"
  - sometimes: [snapshot-installed]
