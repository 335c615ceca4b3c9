name: interrupt-write
about: "Regression test for a failure, from interrupt/write/start/isolate-leader."
duration: 1ms
seeds: 1,1001..1009
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  reads: index
network:
  latency: 200µs..5ms
clients:
  count: 0
  rate: 6.666/s
  keys: 64
  mix: {get: 40%, put: 50%, append: 0%, cas: 10%, delete: 0%}
  timeout: 600ms
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - interrupt: write
    step: start
    fault: isolate-leader
origin: interrupt/write
