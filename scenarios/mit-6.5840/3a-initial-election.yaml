# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3A, TestInitialElection3A.
#
# Three servers run on a reliable network. They elect one leader and agree on its term. Two seconds later, neither has
# changed.
#
# Catches: no leader within a second; two leaders; a follower that campaigns despite heartbeats; a server that does
# not learn the term.
name: mit-3a-initial-election
about: Three servers elect a leader, which stays on a healthy network.

duration: 4s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

expect:
  - always: safety
  - by: 1s
    leader: elected
  - during: 0s..4s
    elections: "== 1"
    commits: "== 1"            # the leader's initial no-op entry
  - during: 1s..4s
    terms: "== 0"
    rpcs: ">= 236"             # two followers, twenty heartbeats a second and their answers
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: leader-elected
