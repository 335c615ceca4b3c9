# A node restarts with an empty disk under its old ID (Raft dissertation §3.8, §4.2), having lost its vote and its
# acknowledged entries. The others detect the new incarnation and exclude it from quorums until it rejoins and catches
# up as a learner. A follower is wiped, then a leader, then two nodes at once, which leaves an intact majority.
#
# Catches: a wiped node that votes twice in a term; an acknowledgement counted after its data was wiped; a lost
# committed entry.
name: wiped-node
about: Wiped nodes lose their vote until they rejoin; no committed entry is lost.
duration: 16s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  check_quorum: true
  snapshot_every: 200
  snapshot_keep: 20
  snapshot_chunk: 1KiB

network:
  latency: 1ms..10ms
  loss: 2%
  duplicate: 1%

clients:
  count: 4
  rate: 50/s
  keys: 8
  mix: {get: 30%, put: 50%, append: 10%, cas: 10%}

timeline:
  - at: 2s
    wipe: n2                   # restarts immediately, as a non-member
  - at: 3s
    timeout: [n1, n3, n4, n5]  # elections without it
  - at: 4s
    join: n2
  - during: 6s..6.5s
    wipe: n3
  - during: 6.1s..7s           # a quorum now needs three of the four intact nodes
    crash: leader
  - at: 7.5s
    join: n3
  - during: 9s..10s            # two at once
    wipe: [n4, n5]
  - at: 11s
    join: [n4, n5]
  - during: 13.5s..15s         # the quorum consists of nodes that were wiped
    crash: [n1, n2]

expect:
  - always: safety
  - history: linearizable
  - by: 2s
    leader: elected
  - by: 13.5s
    members: [n1, n2, n3, n4, n5]
  - during: 13600ms..15s
    commits: ">= 1"
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [wiped-node-returns, joiner-leads, snapshot-installed, learner-promoted]
