# NATS 2.14.5 with sync_interval: always. A replica has not fetched all messages of a snapshot when the leader fails.
# It has the longest Raft log, but does not campaign before it has caught up.
name: stalled-catchup
duration: 400s
cluster: {nodes: 3}
network: {latency: 5ms}
clients: {count: 1, rate: 1/s, keys: 1, mix: {put: 100%}, timeout: 1s}
timeline:
  - {at: 30s, await: {name: old, nodes: leader}}
  - {after: old, await: {name: behind, nodes: follower}}
  - {after: behind, for: 270s, crash: node(behind)}
  - {after: behind, delay: 270s, for: 30s, disk: {sync: 200ms}, on: node(behind)}
  - {after: behind, delay: 297s, for: 3s, partition: [[node(old), node(behind)], rest]}
  - {after: behind, delay: 297s, burst: 12}
  - {after: behind, delay: 300s, crash: node(old)}
  - {after: behind, delay: 300s, for: 1s, crash: node(behind)}
expect:
  - {by: end, leader: elected}
