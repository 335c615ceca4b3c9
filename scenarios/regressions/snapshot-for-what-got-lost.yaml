# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. snapshot-for-what-got-lost.mutant reverts the fix and makes this scenario
# fail.
#
# A full window of appends to n3 is lost, and the leader compacts those entries. The bug: n3 received nothing until
# the next proposal.
name: snapshot-for-what-got-lost
about: An idle leader sends a snapshot in place of lost, compacted entries.
duration: 320ms
seeds: 1..200
cluster:
  nodes: 3
  election_timeout: 10s
  max_inflight: 1
network:
  latency: 5ms
clients:
  rate: 0/s
timeline:
  - at: 0s
    timeout: n2
  - during: 200ms..300ms
    cut: {from: n2, to: n3}
  - at: 210ms
    burst: 2
  - at: 250ms
    snapshot: n2
expect:
  - always: safety
  - replicas: identical
