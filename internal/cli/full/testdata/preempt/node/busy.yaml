name: busy
cluster:
  nodes: 1
duration: 100ms
clients:
  count: 8
  rate: 4000/s
expect:
  - always: safety
  - history: linearizable
