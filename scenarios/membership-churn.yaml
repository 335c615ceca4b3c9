# Members come and go, one at a time and several at once, while leaders crash and the network splits (Raft
# paper §6, dissertation chapter 4). A leader is removed, and leads on until that is committed; joint changes are caught
# by crashes half way, and a leader that was cut off takes back a change that it could not commit.
#
# Wrong would be: two leaders of one term, each by its own configuration; a commit that only one of two majorities
# has; a change that survives being cut off the log; a node that goes on to vote after it left, or counts before it came.
name: membership-churn
about: Nodes join, leave and swap places, the leader among them, while leaders crash and the network splits.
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
    join: [n2, n6]             # those who left come back, with what they have on their disks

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
