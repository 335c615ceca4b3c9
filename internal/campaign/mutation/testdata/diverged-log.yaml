# The first append of term 3 follows an index at which n1 has an entry of term 1.
name: diverged-log
duration: 1s
cluster: {nodes: 3}
clients: {count: 6, rate: 0/s}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 100ms..300ms, partition: [n1, rest]}
  - {at: 100ms, burst: 6}
  - {at: 200ms, timeout: n2}
  - {at: 290ms, timeout: n3}
expect:
  - always: [log-matching]
