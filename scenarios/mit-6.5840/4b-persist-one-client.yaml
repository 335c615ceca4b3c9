# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestPersistOneClient4B.
#
# One client runs while all servers repeatedly crash together.
#
# Catches: an acknowledged write lost in a restart.
name: mit-4b-persist-one-client
about: One client; all servers crash repeatedly.

duration: 10s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 1
  rate: 60/s
  keys: 1
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

timeline:
  - repeat: 6
    every: 1400ms
    timeline:
      - during: 1s..1100ms
        crash: all

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..10s
    commits: ">= 100"
    elections: ">= 6"
  - sometimes: [leader-crashed, term-changes, retry-deduplicated]
  - by: end
    replicas: identical
