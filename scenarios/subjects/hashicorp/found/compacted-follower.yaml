# The new leader n1 looks for an entry that it shares with n2. n2 has compacted all of those.
name: compacted-follower
about: A follower rejects every append that starts inside its snapshot.
duration: 1.21s
seeds: 34000647
subject: hashicorp
cluster:
  nodes: 3
  election_timeout: 150ms..210ms
  heartbeat: 40ms
  pre_vote: true
  snapshot_every: 5
network:
  latency: 1ms..30ms
clients:
  count: 2
  rate: 10/s
  keys: 1
  mix: {get: 100%, put: 0%, append: 0%, cas: 0%, delete: 0%}
  timeout: 500ms
  reads_anywhere: true
timeline:
  - at: 320ms
    partition: [n2, [n1, n3]]
  - at: 700ms
    crash: n1
expect:
  - liveness: core
  - violates: progress
