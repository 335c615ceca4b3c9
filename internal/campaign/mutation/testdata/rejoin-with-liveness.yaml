# A wiped node has ample time to join again, before liveness isolates it.
name: rejoin-with-liveness
duration: 30s
cluster: {nodes: 3}
timeline:
  - {at: 1s, wipe: n2}
  - {at: 2s, join: n2}
expect:
  - {liveness: core}
  - {by: end, members: [n1, n2, n3]}
