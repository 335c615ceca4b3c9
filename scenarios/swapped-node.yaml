# n4 replaces n1 in a single change (Raft paper §6; dissertation §4.2.1). n1 keeps voting until n4 has caught up, so
# the cluster still tolerates one failure. One joint step then adds n4 and removes n1. Next the leader is replaced,
# and leads until that commits. Finally two nodes are replaced at once, and the leader crashes during the change.
#
# Catches: a temporary two-voter configuration; a new node that counts before it has caught up; a replaced node that
# stays; two leaders in one term under different configurations.
name: swapped-node
about: Voters, the leader included, are replaced while another voter is down.
duration: 16s
seeds: 1..200
needs: learners

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  check_quorum: true
  snapshot_every: 60
  snapshot_keep: 10
  snapshot_chunk: 256B

network:
  latency: 1ms..10ms
  loss: 1%

clients:
  count: 3
  rate: 20/s
  keys: 16
  mix: {get: 30%, put: 50%, append: 10%, cas: 10%}

timeline:
  - during: 3s..6s              # slows n4's catch-up
    partition: [n4, rest]
  - at: 3.1s
    join: {nodes: n4, instead_of: n1}
  - during: 3.2s..6s            # one of the three old voters is down, and two are left
    crash: n2
  - at: 8s
    join: {nodes: n5, instead_of: leader}
  - at: 11s                     # two at once
    join: {nodes: [n6, n7], instead_of: [n2, n3]}
  - during: 11.1s..12s          # during their catch-up
    crash: leader

expect:
  - always: safety
  - history: linearizable
  - by: 3s
    leader: elected
  - during: 4s..6s
    commits: ">= 1"
  - by: 8s
    members: [n2, n3, n4]
  - during: 14s..16s
    commits: ">= 1"
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [learner-promoted, joint-configuration, joint-left, leader-removed, joiner-leads, term-changes-during-join]
