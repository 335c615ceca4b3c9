name: downtime
about: "Regression test for timing/downtime, from s.yaml."
duration: 6s
seeds: 1..5,1001..1005
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
network:
  latency: 1ms..10ms
clients:
  count: 1
  rate: 50/s
  keys: 8
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 100ms
timeline:
  - at: 3s
    crash: leader
expect:
  - always: safety
  - downtime: "< 900ms"
