# n3 misses the changes that replace n2 with n4. After n1 fails, n4 needs the vote of n3.
name: unknown-candidate
about: A node rejects a candidate that is missing from its own configuration, so a majority elects no leader.
duration: 3s
seeds: 1
subject: hashicorp
cluster: {nodes: 3, check_quorum: true}
network: {latency: 1ms}
timeline:
  - {at: 600ms, transfer: n1}
  - {during: 900ms..2500ms, crash: n3}
  - {at: 1s, join: n4}
  - {at: 1800ms, remove: n2}
  - {at: 2400ms, crash: [n1, n2]}
expect:
  - {by: end, leader: elected}
  - violates: leader-elected
