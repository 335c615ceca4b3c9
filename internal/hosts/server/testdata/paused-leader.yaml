# etcd 3.4.23 serves a stale read with about one seed in six. The leader pauses while it confirms a follower's read.
# The follower retries with the same ID, so an old heartbeat response later confirms a new read too.
name: paused-leader
duration: 7s
cluster: {nodes: 3, election_timeout: 1s..2s}
network: {latency: 20ms}
clients: {count: 1, rate: 5/s, keys: 1, mix: {get: 100%}, timeout: 10s, reads_anywhere: true, probe_stale: true}
timeline:
  - {at: 2s, await: {name: old, nodes: leader}}
  - {at: 2s, await: {name: read, event: read, nodes: followers}}
  - {after: read, delay: 30ms, for: 3s, pause: node(old)}
expect:
  - history: linearizable
