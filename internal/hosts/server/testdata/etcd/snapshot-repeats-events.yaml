# etcd 3.4.23, issues 15271 and 20221. A follower installs a snapshot while it has watches. They receive old events
# again, and those that start in the future receive events before their start.
name: snapshot-repeats-events
duration: 6s
cluster: {nodes: 3, election_timeout: 500ms..1s, pre_vote: true, snapshot_every: 100}
network: {latency: 1ms}
clients: {count: 0, api: [future-watches, backlog]}
timeline:
  - {during: 3s..4500ms, partition: [[follower], rest]}
expect:
  - sometimes: [snapshot-installed]
