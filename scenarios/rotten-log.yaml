# Bits flip in a follower's log, in the leader's log and in a snapshot. A running node does not notice. On restart it
# refuses to boot, because it cannot know what it has acknowledged. It stays down until it is wiped and rejoins as a
# new member (Raft dissertation §4.2, §3.8). The intact majority keeps working.
#
# Catches: a log truncated at the corruption, losing acknowledged entries; a corrupt snapshot that is loaded or sent;
# a node that boots without acknowledged state.
name: rotten-log
about: Nodes with corrupt logs or snapshots refuse to start, are wiped and rejoin.
duration: 16s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  check_quorum: true
  snapshot_every: 300
  snapshot_keep: 50

network:
  latency: 1ms..10ms
  loss: 1%

clients:
  count: 4
  rate: 50/s
  keys: 8
  mix: {get: 30%, put: 50%, append: 10%, cas: 10%}

timeline:
  - at: 3s
    disk: {rot: log}
    on: n2
  - during: 4s..4500ms         # later records prove that the corrupt one was durable
    crash: n2
  - during: 5s..5500ms         # one of the remaining four
    crash: leader
  - at: 6s
    wipe: n2
  - at: 6200ms
    join: n2
  - at: 8s
    disk: {rot: snapshot}
    on: n3
  - during: 8100ms..8400ms
    crash: n3
  - at: 9500ms
    wipe: n3
  - at: 9700ms
    join: n3
  - at: 11s
    transfer: n4
  - at: 12s
    disk: {rot: log}
    on: n4
  - during: 12500ms..13s
    crash: n4
  - at: 13500ms
    wipe: n4
  - at: 13700ms
    join: n4

expect:
  - always: safety
  - history: linearizable
  - by: 2s
    leader: elected
  - by: 8s
    members: [n1, n2, n3, n4, n5]
  - during: 4500ms..6s
    commits: ">= 1"
  - by: end
    members: [n1, n2, n3, n4, n5]
  - by: end
    replicas: identical
  - sometimes: [damage-refused, wiped-node-returns, joiner-leads]
