# A voter is swapped for a new node in one change (Raft paper §6; dissertation §4.2.1): n4 comes for n1. As long as n4 has not caught
# up, by the leader's snapshot and what follows, n1 votes, so that another of the three can be down without the cluster
# standing still; then n4 comes and n1 goes, in one joint step. Next the leader is swapped, and leads until that is committed;
# at last two are swapped for two, and a leader crashes in the middle of it, so that the next has to go on with it.
#
# Wrong would be: two voters instead of three meanwhile, whom one crash stops; a joiner that counts before it has caught up, a
# leaver that stays once it has; two leaders of one term, each by its own configuration.
name: swapped-node
about: Nodes are swapped for new ones, a leader among them, while another voter is down; the cluster goes on committing.
duration: 16s
seeds: 1..200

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
  - during: 3s..6s              # so that n4 takes its time
    partition: [n4, rest]
  - at: 3.1s
    join: {nodes: n4, instead_of: n1}
  - during: 3.2s..6s            # one of the three old voters is down, and two are left
    crash: n2
  - at: 8s
    join: {nodes: n5, instead_of: leader}
  - at: 11s                     # two at once
    join: {nodes: [n6, n7], instead_of: [n2, n3]}
  - during: 11.1s..12s          # amid their catching up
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
