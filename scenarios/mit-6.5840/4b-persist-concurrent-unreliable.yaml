# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestPersistConcurrentUnreliable4B.
#
# Five clients run on a lossy, slow network while all servers repeatedly crash together.
#
# Catches: a request applied again after a crash.
name: mit-4b-persist-concurrent-unreliable
about: Five clients on a lossy network; all servers crash repeatedly.

duration: 10s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..27ms
  loss: 10%

clients:
  count: 5
  rate: 30/s
  keys: 5
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

timeline:
  - repeat: 4
    every: 2s
    timeline:
      - during: 1500ms..1600ms
        crash: all

expect:
  - always: safety
  - history: linearizable
  - during: 1s..10s
    commits: ">= 150"
    elections: ">= 4"
  - sometimes: [leader-crashed, retry-deduplicated, conflict-truncated]
  - by: end
    replicas: identical
