name: rule-one-vote-per-term
about: "Regression test for a failure, from rules/one-vote-per-term."
duration: 1ms
seeds: 1,1001..1009
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
network:
  latency: 200µs..5ms
clients:
  count: 0
  rate: 6.666/s
  keys: 24
  mix: {get: 40%, put: 50%, append: 0%, cas: 10%, delete: 0%}
  timeout: 600ms
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - rule: one-vote-per-term
origin: rules/one-vote-per-term
