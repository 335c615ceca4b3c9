# Transfers to a follower that cannot answer are repeated, and the leader is then deposed. When it leads again, a
# transfer is still in progress.
name: stuck-transfer
about: A leader rejects every request after an interrupted leadership transfer.
duration: 3500ms
seeds: 2
subject: hashicorp
cluster: {nodes: 3}
network: {latency: 1ms}
clients: {count: 1, rate: 20/s, keys: 1, mix: {put: 100%}}
timeline:
  - {at: 700ms, await: {name: old, nodes: leader}}
  - {at: 700ms, await: {name: next, nodes: follower}}
  - {after: next, for: 1s, cut: {from: node(next), to: node(old)}}
  - {after: next, delay: 100ms, transfer: node(next)}
  - {after: next, delay: 260ms, transfer: node(next)}
  - {after: next, delay: 420ms, transfer: node(next)}
  - {after: next, delay: 430ms, for: 800ms, partition: [[node(old)], rest]}
  - {after: next, delay: 2s, transfer: node(old)}
expect:
  - liveness: core
  - violates: progress
