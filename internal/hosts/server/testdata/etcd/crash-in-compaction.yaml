# etcd 3.4.23, issue 17780. The latest revision is a deletion, and a compaction removes it. A member that crashes before
# it has recorded the end of the compaction restarts at a lower revision. Most seeds show that with
# --server 'etcd --experimental-compaction-batch-limit=1', and about one in ten without the flag.
name: crash-in-compaction
duration: 8s
cluster: {nodes: 3, election_timeout: 500ms..1s}
network: {latency: 1ms}
clients: {count: 0, api: [eager-compaction]}
timeline:
  - {during: 2s..2100ms, crash: follower}
  - {during: 3s..3100ms, crash: follower}
  - {during: 4s..4100ms, crash: follower}
  - {during: 5s..5100ms, crash: follower}
  - {during: 6s..6100ms, crash: follower}
  - {during: 7s..7100ms, crash: follower}
