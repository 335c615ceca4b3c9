# Members join and leave, singly and in groups, during crashes and partitions (Raft paper §6, dissertation chapter 4).
# A removed leader keeps leading until its removal commits. Crashes interrupt joint consensus, and an isolated leader
# rolls back an uncommitted change.
#
# Catches: two leaders in one term under different configurations; a commit by only one of two joint majorities; a
# configuration that stays active after its entry is truncated; a node that votes before joining or after leaving.
name: membership-churn
about: Nodes join and leave while leaders crash and the network is partitioned.
duration: 22s
seeds: 1..200

cluster:
  nodes: 4
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  check_quorum: true
  snapshot_every: 300
  snapshot_keep: 30
  snapshot_chunk: 1KiB

network:
  latency: 1ms..10ms
  loss: 2%
  duplicate: 1%
  reorder: 1%

clients:
  count: 3
  rate: 50/s
  keys: 8
  mix: {get: 30%, put: 50%, append: 10%, cas: 10%}

timeline:
  - at: 2s
    join: n5
  - at: 4s
    remove: leader
  - at: 6s
    join: [n6, n7]             # two at once: by joint consensus
  - during: 6.1s..7s
    crash: leader
  - during: 8.9s..11s
    partition: [[leader], rest]
  - at: 9s                     # while the leader is cut off
    remove: [n2, n3]
  - at: 12s
    join: n8
  - during: 12.05s..13.5s
    partition: [majority, rest]
  - at: 15s
    remove: n6
  - during: 15.02s..16s
    crash: leader
  - at: 17s
    join: [n2, n6]             # removed nodes rejoin with their old disks

expect:
  - always: safety
  - history: linearizable
  - by: 2s
    leader: elected
  - during: 18s..22s
    commits: ">= 1"
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [learner-promoted, joint-configuration, leader-removed, joiner-leads, configuration-rolled-back, term-changes-during-join]
