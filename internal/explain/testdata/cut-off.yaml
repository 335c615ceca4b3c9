name: cut-off
duration: 10s
cluster:
  nodes: 5
clients:
  count: 4
  rate: 50/s
timeline:
  - during: 2s..5s
    partition: [[leader], rest]
expect:
  - always: safety
  - history: linearizable
  - during: 2s..2.3s
    commits: ">= 1"
