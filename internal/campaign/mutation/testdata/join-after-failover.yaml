# A node can join only if the cluster replaces its leader.
name: join-after-failover
duration: 3s
cluster: {nodes: 3}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 200ms, crash: n1}
  - {at: 1s, join: n4}
expect:
  - {by: 2900ms, members: [n1, n2, n3, n4]}
