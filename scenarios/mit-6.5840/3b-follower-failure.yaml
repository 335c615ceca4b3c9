# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestFollowerFailure3B.
#
# One of two followers is isolated, and commands still commit. Then the other is isolated too, and later commands must
# not commit.
#
# Catches: a leader that needs all followers, commits alone, or counts a reply from before the partition.
name: mit-3b-follower-failure
about: Commands commit with one of two followers, but not with none.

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
  keys: 1
  mix: {put: 100%}
  timeout: 200ms

timeline:
  - at: 100ms                  # n1 campaigns first and wins
    timeout: n1
  - at: 500ms
    burst: 1
  - during: 1s..5s
    partition: [[n2], rest]
  - at: 1100ms
    burst: 1
  - at: 2s                     # after an election timeout
    burst: 1
  - during: 3s..5s             # a second partition isolates all three
    partition: [[n3], rest]
  - at: 3050ms
    burst: 3

expect:
  - always: safety
  - history: linearizable
  - during: 1s..3s
    commits: "== 2"
    elections: "== 0"          # n1 leads all the while
  - during: 3s..5s
    commits: "== 0"
    elections: "== 0"
  - by: end                    # after healing, all servers agree on the last command's outcome
    replicas: identical
  - sometimes: [partition-with-writes, term-changes]
