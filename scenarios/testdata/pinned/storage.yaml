name: storage
duration: 3s
seeds: 1..3
cluster: {nodes: 3, snapshot_every: 20}
clients: {count: 2, rate: 50/s}
timeline:
  - {during: 400ms..1200ms, crash: follower}
  - {during: 1400ms..1800ms, disk: {sync: 5ms..50ms}}
  - {during: 1700ms..1900ms, crash: all}
  - {at: 2500ms, snapshot: leader}
