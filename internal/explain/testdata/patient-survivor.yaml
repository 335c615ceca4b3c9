# Only n3 can win the election, and its timeout is 100 s.
name: patient-survivor
duration: 8s
cluster: {nodes: 3}
clients: {count: 2}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 0s, timeouts: {election: 100s..120s}, on: n3}
  - {during: 1s..2s, partition: [n2, rest]}
  - {at: 2s, crash: n1}
expect:
  - {by: 7s, leader: elected}
