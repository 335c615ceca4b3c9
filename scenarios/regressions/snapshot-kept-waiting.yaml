# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. snapshot-kept-waiting.mutant reverts the fix and makes this scenario fail.
#
# n1 receives a snapshot while its disk is briefly full. Two other nodes are unavailable, so the quorum needs n1. The
# bug: n1 waited ten seconds before retrying the write.
name: snapshot-kept-waiting
about: A snapshot write is retried promptly after the disk was full.
duration: 1.89s
seeds: 1..200
cluster:
  nodes: 6
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  pre_vote: true
  check_quorum: true
  reads: index
  snapshot_every: 5
network:
  latency: 20µs
clients:
  count: 1
  rate: 40/s
  keys: 1
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 500ms
timeline:
  - at: 0s
    timeout: n1
  - at: 500ms
    crash: n3
  - at: 510ms
    disk: {sync: 650ms..1.3s}
    on: n1
  - during: 510ms..1.01s
    partition: [[n1], rest]
  - at: 1.51s
    disk: full
    on: n1
expect:
  - liveness: core
