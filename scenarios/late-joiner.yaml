# A node is added to a running cluster after an election (Raft paper §6, §7; dissertation §4.2.1). The log it would need is
# gone by then, so it is sent the leader's snapshot and what follows, while clients write and packets get
# lost; the leader crashes in the middle. It becomes a voter once it has caught up. Two more join at
# once. When three of the first five are down, the joiners are needed for every majority, and one of them leads.
#
# Wrong would be: a joiner that votes or counts before it is a voter, one that never catches up, a commit
# that its majority does not have, a write that is lost on the way, or two leaders of one term of two configurations.
name: late-joiner
about: A new node joins a running cluster by snapshot and log, becomes a voter, and leads when others fail; then two join at once.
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
  - at: 1s                      # there has been an election
    timeout: follower
  - at: 4s                      # several snapshots later
    join: n6
  - during: 4.02s..6s           # amid its catching up
    crash: leader
  - at: 7s                      # two at once
    join: [n7, n8]
  - during: 7.05s..8s
    crash: leader
  - during: 11s..14s            # eight voters, five of them up: three of those have joined
    crash: [n1, n2, n3]
  - at: 12s
    transfer: n7
  - at: 13s                     # and to another, as n7 may have led already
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
