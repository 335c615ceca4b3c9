# Only n4 receives the entry that removes it, and the leader then fails for good.
name: removed-follower
about: A follower that is being removed neither campaigns nor votes, so a majority elects no leader.
duration: 2s
seeds: 1
subject: hashicorp
cluster: {nodes: 4, check_quorum: true}
network: {latency: 1ms}
timeline:
  - {at: 600ms, transfer: n1}
  - {at: 1s, cut: {from: n1, to: [n2, n3]}}
  - {at: 1001ms, remove: n4}
  - {at: 1050ms, crash: n1}
expect:
  - {by: end, leader: elected}
  - violates: progress
