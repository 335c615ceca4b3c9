name: kept-for-a-transfer
about: The leader keeps compacting its log while a follower is down for good.
duration: 4s
cluster: {nodes: 3, snapshot_every: 20}
clients: {count: 2, rate: 20/s}
timeline:
  - {at: 1s, crash: follower}
