# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. removed-with-the-longest-log.mutant reverts the fix and makes this
# scenario fail.
#
# n1 removes itself and crashes before n2 receives the change. n2 needs n1's vote, but n1's log is longer. The bug: n1
# no longer considered itself a voter and never campaigned, so no leader was elected (Raft dissertation §4.2.2).
name: removed-with-the-longest-log
about: A node whose removal is uncommitted still campaigns.
duration: 5s
seeds: 1..200
cluster:
  nodes: 2
network:
  latency: 5ms
timeline:
  - at: 0s
    timeout: n1
  - during: 100ms..150ms
    cut: {from: n1, to: n2}
  - at: 110ms
    remove: n1
  - during: 120ms..1s
    crash: n1
expect:
  - always: safety
  - by: 5s
    leader: elected
