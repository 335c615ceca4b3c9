# A node joins a running cluster (Raft paper §6, §7; dissertation §4.2.1). The log is already compacted, so it
# receives a snapshot and the entries after it, while clients write, packets are lost and the leader crashes. It
# becomes a voter once it has caught up. Then two more nodes join together. When three of the original five are down,
# every quorum needs the new nodes, and one of them leads.
#
# Catches: a new node that votes or counts toward a quorum too early, or never catches up; a commit without a quorum;
# a lost write; two leaders in one term under different configurations.
name: late-joiner
about: New nodes join a running cluster, catch up from a snapshot and become voters.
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
  snapshot_chunk: 512B

network:
  latency: 1ms..10ms
  loss: 3%
  duplicate: 1%
  reorder: 1%

clients:
  count: 4
  rate: 50/s
  keys: 32
  mix: {get: 30%, put: 50%, append: 5%, cas: 15%}

timeline:
  - at: 1s                      # after the first election
    timeout: follower
  - at: 4s                      # several snapshots later
    join: n6
  - during: 4.02s..6s           # during catch-up
    crash: leader
  - at: 7s                      # two at once
    join: [n7, n8]
  - during: 7.05s..8s
    crash: leader
  - during: 11s..14s            # five of eight voters are up, three of them new
    crash: [n1, n2, n3]
  - at: 12s
    transfer: n7
  - at: 13s                     # a second transfer, in case n7 was already the leader
    transfer: n8

expect:
  - always: safety
  - history: linearizable
  - by: 3s
    leader: elected
  - by: 11s
    members: [n1, n2, n3, n4, n5, n6, n7, n8]
  - during: 11.5s..14s
    commits: ">= 1"
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [snapshot-installed, log-compacted, learner-promoted, joint-configuration, joiner-leads, term-changes-during-join, restart-catches-up]
