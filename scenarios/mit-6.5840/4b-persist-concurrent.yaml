# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestPersistConcurrent4B.
#
# Five clients run while all five servers repeatedly crash together and restart.
#
# Catches: an acknowledged request that was not durable; a request applied twice because its session was lost; a store
# that differs from its log.
name: mit-4b-persist-concurrent
about: Five clients; all servers crash repeatedly.

duration: 8s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 5
  rate: 40/s
  keys: 5
  mix: {get: 40%, put: 20%, append: 30%, cas: 10%}
  timeout: 150ms

timeline:
  - repeat: 4
    every: 1500ms
    timeline:
      - during: 1s..1100ms
        crash: all

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1100ms..2500ms
    commits: ">= 150"
  - during: 2600ms..4s
    commits: ">= 150"
  - during: 4100ms..5500ms
    commits: ">= 150"
  - by: 7s
    leader: elected
  - during: 7s..8s
    commits: ">= 150"
  - by: end
    replicas: identical
  - sometimes: [leader-crashed, earlier-term-committed, retry-deduplicated, split-vote]
