# A snapshot replaces an old leader's long log while elections keep a log write in flight.
name: old-write-after-snapshot-bounded
duration: 1800ms
cluster: {snapshot_every: 3}
clients: {count: 2, rate: 10/s, timeout: 1s}
timeline:
  - {at: 500ms, await: {name: old, nodes: leader}}
  - {after: old, for: 500ms, partition: [[node(old)], rest]}
  - {after: old, burst: 25}
  - {after: old, delay: 500ms, for: 600ms, disk: {sync: 0s..40ms, order: any}, on: node(old)}
  - {after: old, delay: 500ms, await: {name: install, event: snapshot-received, nodes: node(old)}}
  - {after: install, delay: 10ms, timeout: follower}
  - {after: install, delay: 50ms, timeout: follower}
  - {after: install, delay: 90ms, timeout: follower}
  - {after: install, delay: 130ms, timeout: follower}
