# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3A, TestReElection3A.
#
# The leader is isolated and another is elected. When the old leader returns, only one may remain. Then all three
# servers are isolated for two election timeouts, and none may be elected. Two reconnect and elect a leader; finally
# the third reconnects.
#
# Catches: a leader elected without a majority; a majority that elects no leader; an old leader that does not step
# down.
name: mit-3a-re-election
about: A new leader is elected if, and only if, a majority is connected.

duration: 6s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

timeline:
  - during: 1s..2s             # the leader is gone
    partition: [[leader], rest]
  - during: 3s..4s             # all three servers are isolated
    partition: [[leader], [follower], rest]
  - during: 4s..5s             # the followers reconnect; the old leader stays isolated
    partition: [[leader], rest]

expect:
  - always: safety
  - by: 1s
    leader: elected
  - during: 1s..2s             # the two that are left
    elections: ">= 1"
  - by: 2s
    leader: elected
  - by: 3s
    leader: elected
  - during: 3010ms..4s         # votes in flight at 3 s have been counted
    elections: "== 0"
    commits: "== 0"
  - during: 3010ms..4s
    terms: ">= 3"              # they keep campaigning
  - during: 4s..5s
    elections: ">= 1"
  - by: 5s
    leader: elected
  - by: 6s
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [term-changes, minority-leader-steps-down, split-vote]
