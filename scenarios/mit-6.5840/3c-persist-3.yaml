# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3C, TestPersist33C.
#
# One follower is isolated while the other two servers commit, and then both crash. The isolated follower reconnects
# and the old leader restarts. These two make progress, and finally the third restarts.
#
# Catches: the election of the stale follower; a leader that restarts without its committed entries.
name: mit-3c-persist-3
about: The two up-to-date servers crash; one restarts and must beat a stale follower.

duration: 5s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 2
  rate: 25/s
  keys: 2
  mix: {get: 40%, put: 30%, append: 30%}
  timeout: 200ms

timeline:
  - at: 100ms                  # n1 leads
    timeout: n1
  - during: 1s..2s
    partition: [[n3], rest]
  - during: 2s..2200ms         # n3 is back, and alone
    crash: n1
  - during: 2s..3500ms
    crash: n2

expect:
  - always: safety
  - history: linearizable
  - during: 1s..2s
    commits: ">= 36"
    elections: "== 0"
  - during: 2s..2200ms
    commits: "== 0"
    elections: "== 0"
  - during: 2200ms..3500ms
    commits: ">= 10"
    elections: ">= 1"
    subject: raftsim           # in other Rafts, a candidate with a stale log may delay the election
  - during: 4s..5s
    commits: ">= 36"
  - by: end
    replicas: identical
  - sometimes: [restart-catches-up, partition-with-writes, earlier-term-committed]
