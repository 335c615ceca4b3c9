# Demonstrates `clients` as one end of a cut. The nodes are connected, but no client can reach the leader. It stays
# leader and nothing is written. Raft cannot fix this, because the followers have no reason to start an election; they
# keep redirecting clients to the leader. Clients resume when the cut ends.
#
# Catches: a write acknowledged during the cut; clients that never reconnect to the leader.
name: leader-cut-from-clients
about: Clients cannot reach the leader; nothing commits until the link heals.
duration: 20s
seeds: 1..200

cluster:
  nodes: 3

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 5s..10s
    cut: {from: clients, to: leader}
  - during: 12s..14s           # requests arrive, but replies are lost
    cut: {from: leader, to: clients}

expect:
  - always: safety
  - history: linearizable
  - during: 5500ms..10s
    commits: "== 0"
    elections: "== 0"
  - during: 10s..12s
    commits: ">= 50"
  - during: 12500ms..14s       # a request whose reply is lost is retried and applied once
    commits: "< 200"
  - during: 14500ms..20s
    commits: ">= 100"
  - by: end
    replicas: identical
