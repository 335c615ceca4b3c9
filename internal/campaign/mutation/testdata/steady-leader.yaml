# Without faults, the first leader stays.
name: steady-leader
duration: 3s
cluster: {nodes: 3}
expect:
  - {during: 2s..3s, leaderless: "<= 1ms"}
