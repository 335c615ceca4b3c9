# The first append of n3 follows an index at which n1 has an entry of its own term.
name: diverged-log
duration: 1s
cluster: {nodes: 3}
clients: {count: 6, rate: 0/s}
timeline:
  - {at: 500ms, timeout: n1}
  - {during: 600ms..800ms, partition: [n1, rest]}
  - {at: 600ms, burst: 6}
  - {at: 700ms, timeout: n2}
  - {at: 790ms, timeout: n3}
