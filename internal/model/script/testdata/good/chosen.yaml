name: chosen
duration: 10s
cluster: {nodes: 5, disk_sync: 2ms..8ms}
network:
  regions: {us: [n1, n2]}
  links:
    - {between: [n4, all], latency: 30ms}
    - {from: rest, to: us, loss: 1%}
clients: {count: 3}
timeline:
  - {at: 1s, for: 1s..2s, partition: [[leader, c1], rest]}
  - {during: 3s..4s, partition: [[n1, n2, clients], [c2, rest]]}
  - {at: 4s..5s, await: {name: old, nodes: leader}}
  - {after: old, delay: 0s..100ms, for: 0s..1s, crash: node(old)}
expect:
  - {by: 900ms, elections: 1, leader: [region(us), n3]}
  - {lag: "< 5", on: [n3, node(old)]}
  - latency: {p50: "< 1s", get: "< 3s", put: {p50: "< 1s", max: "< 4s"}}
  - {after: old, by: 2s, leader: elected, members: [n1, n2, n3, n4, n5], learners: none}
  - {after: old, commits: ">= 1", downtime: "< 3s"}
  - never: session-expired
