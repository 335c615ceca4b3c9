# Replies to the leader are delayed while it confirms a read. The host retries that read with the same context.
name: retried-read
about: A late heartbeat response for a retried ReadIndex confirms a later read.
duration: 2s
seeds: 2
subject: etcd v3.6.0
cluster: {nodes: 3, reads: index}
network: {latency: 5ms}
clients: {count: 1, rate: 10/s, keys: 1, mix: {get: 100%}, timeout: 2s, reads_anywhere: true, probe_stale: true}
timeline:
  - {at: 500ms, await: {name: old, nodes: leader}}
  - {after: old, await: {name: read, event: read, nodes: followers}}
  - {after: read, delay: 7ms, for: 900ms, hold: {from: all, to: node(old)}}
  - {after: read, delay: 300ms, for: 700ms, hold: {from: node(old), to: rest}}
expect:
  - violates: linearizability
