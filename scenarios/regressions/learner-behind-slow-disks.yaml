# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. learner-behind-slow-disks.mutant reverts the fix and makes this scenario
# fail.
#
# A node joins voters with slow disks while clients write. Learners receive only committed entries. The bug: catch-up
# rounds targeted the end of the leader's log, so each took longer than a commit, and the node was never promoted.
name: learner-behind-slow-disks
about: A learner is promoted even if the voters' disks are slow.
duration: 8s
seeds: 1..200
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
network:
  latency: 5ms
clients:
  count: 4
  rate: 50/s
  mix: {put: 100%}
timeline:
  - during: 1500ms..8s
    disk: {sync: 200ms}
    on: [n1, n2, n3]
  - at: 2s
    join: n4
expect:
  - always: safety
  - by: 7s
    members: [n1, n2, n3, n4]
