# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. joiner-on-a-slow-link.mutant reverts the fix and makes this scenario fail.
#
# n4 needs about 160 KiB of entries, and its link carries 384 KiB before the deadline. The bug: the leader repeated its
# unanswered append at every heartbeat, so that the log was sent more than ten times.
name: joiner-on-a-slow-link
about: A late joiner receives the log once, at the speed of its link.
duration: 11s
seeds: 1..200
cluster: {nodes: 3, election_timeout: 2s..4s, heartbeat: 100ms, pre_vote: true}
clients: {count: 2, rate: 10/s, mix: {put: 100%}, value_size: 1KiB}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 8s, join: n4}
  - {at: 8s, network: {bandwidth: 128KiB/s, to: n4}}
expect:
  - always: safety
  - by: 11s
    members: [n1, n2, n3, n4]
    lag: "< 20"
