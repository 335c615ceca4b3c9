# A NATS 2.9.10 leader is cut off with one uncommitted entry, and keeps it in place of its successor's first.
# The digests differ with most seeds. Clients notice with about one in ten, when that node leads again.
name: conflicting-entry
duration: 55s
cluster: {nodes: 3, election_timeout: 4s..9s}
network: {latency: 5ms}
clients: {count: 1, rate: 1/s, keys: 3, mix: {get: 50%, put: 50%}, timeout: 13s}
timeline:
  - {at: 10s, await: {name: uncommitted, event: write}}
  - {after: uncommitted, for: 10s, hold: {from: leader, to: rest}}
  - {after: uncommitted, await: {name: acknowledged, event: write-ack}}
  - {after: acknowledged, delay: 20ms, for: 10s, pause: leader}
expect:
  - history: linearizable
  - replicas: identical
