# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. wiped-node-in-a-later-term.mutant reverts the fix and makes this scenario
# fail.
#
# A rack with n4 and n5 is cut off. n4 gets a new disk, and n5 campaigns until it dies. The bug: n4 adopted n5's term
# and rejected the leader's appends. The leader discarded those replies, because they came from another disk, and so
# never added n4 again.
name: wiped-node-in-a-later-term
about: A wiped node rejoins although a failing candidate has reached it.
duration: 10s
seeds: 1..200
cluster:
  nodes: 5
clients:
  count: 2
timeline:
  - at: 0s
    timeout: n1
  - during: 1s..3s
    partition: [[n4, n5], rest]
  - at: 1500ms
    for: 100ms
    wipe: n4
  - at: 2500ms
    crash: n5
  - at: 4s
    join: n4
expect:
  - always: safety
  - by: end
    members: [n1, n2, n3, n4, n5]
    replicas: identical
