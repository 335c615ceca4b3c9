# yaml-language-server: $schema=./schema.json
#
# A ReadIndex read (Raft dissertation §6.4) waits for the only follower, which is down. That follower is then removed,
# so the leader is a quorum by itself, and must answer without a further message. Any later request would free the read,
# so there is one client, which retries late. The follower returns for a Raft that needs it to commit the removal.
#
# Catches: a leader that does not check its pending reads again when the quorum shrinks.
name: reads-after-removal
about: A pending read is answered once a dead follower is removed.

duration: 8s
seeds: 1..200

cluster:
  nodes: 2
  reads: index

clients:
  count: 1
  rate: 50/s
  mix: {get: 80%, put: 20%}    # a write moves the client to the leader, long before the crash
  timeout: 3s

timeline:
  - at: 0s
    timeout: n1
  - during: 3s..5s
    crash: n2
  - at: 3200ms
    remove: n2

expect:
  - always: safety
  - history: linearizable
  - during: 2s..8s
    latency: {get: "< 1s"}
  - by: end
    members: [n1]
