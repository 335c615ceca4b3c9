# etcd 3.4.23 and 3.7.4. A follower installs a snapshot, and no entry follows. Its applied index stays where it was.
name: idle-after-snapshot
duration: 4s
cluster: {nodes: 3, election_timeout: 500ms..1s, pre_vote: true, snapshot_every: 100}
network: {latency: 1ms}
clients: {count: 0, api: [backlog]}
timeline:
  - {during: 2500ms..4s, partition: [[follower], rest]}
expect:
  - sometimes: [snapshot-installed]
