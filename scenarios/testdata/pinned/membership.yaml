name: membership
duration: 3s
seeds: 1..3
cluster: {nodes: 3, pre_vote: true, check_quorum: true, reads: lease}
clients: {count: 2, rate: 30/s}
timeline:
  - {at: 500ms, join: n4}
  - {at: 1200ms, transfer: follower}
  - {at: 2s, remove: leader}
