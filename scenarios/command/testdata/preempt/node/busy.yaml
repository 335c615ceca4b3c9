name: busy
cluster:
  nodes: 1
duration: 300ms
clients:
  count: 8
  rate: 1000/s
expect:
  - always: safety
  - history: linearizable
