# A leader without followers appends many entries, and its successor replaces them with a few. The old leader takes a
# snapshot of those, and restarts. It then has the truncated entries again, and campaigns with their term.
name: truncated-entries-return
duration: 12s
cluster: {nodes: 3, election_timeout: 500ms..1s, heartbeat: 100ms, snapshot_every: 1}
clients: {count: 1, rate: 0/s, keys: 1, mix: {put: 100%}, timeout: 200ms, api: none}
timeline:
  - {at: 3s, await: {name: old, nodes: leader}}
  - {during: 3s..4s, crash: followers}
  - {at: 3100ms, burst: 60}
  - {after: old, delay: 800ms, for: 2500ms, crash: node(old)}
  - {at: 7500ms, burst: 3}
  - {during: 8s..9s, crash: all}
  - {during: 8500ms..11s, partition: [node(old), rest]}
expect:
  - always: safety
