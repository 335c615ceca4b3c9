# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestFailAgree3B.
#
# A follower is isolated for more than an election timeout while commands commit. After it reconnects, all three
# servers agree on the old commands and on new ones.
#
# Catches: a follower that never catches up; a higher term that stalls the cluster permanently; a command lost when
# the follower deposes the leader.
name: mit-3b-fail-agree
about: An isolated follower reconnects and catches up.

duration: 5s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  rate: 0/s
  keys: 2
  mix: {put: 50%, append: 50%}
  timeout: 200ms

timeline:
  - at: 500ms
    burst: 1
  - during: 1s..2500ms
    partition: [[follower], rest]
  - repeat: 2
    every: 1s
    timeline:
      - at: 1100ms
        burst: 2
  - at: 2550ms                 # right after it reconnects, and again later
    burst: 1
  - at: 4s
    burst: 1

expect:
  - always: safety
  - history: linearizable
  - during: 1s..2500ms
    commits: "== 4"
    elections: "== 0"
  - by: 4s
    leader: elected
  - during: 4s..5s
    commits: "== 1"            # only the submitted command: the cluster is stable
    terms: "== 0"
  - commits: ">= 9"            # seven commands, two leaders' first entries
  - by: end
    replicas: identical
  - sometimes: [partition-with-writes, term-changes]
