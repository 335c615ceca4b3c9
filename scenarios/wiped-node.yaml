# A node comes back with an empty disk under its old name (Raft dissertation §3.8, §4.2): it has forgotten whom it voted for
# and what it acknowledged. The others notice that it is not who it was; it counts for nothing until it
# is added anew, and is then brought up to date as a learner. A follower is wiped, then a leader, then
# two at once: as many as leave a majority that remembers.
#
# Wrong would be: a wiped node that votes again in a term it voted in; an acknowledgement counted that its disk does not
# hold any more; a committed entry lost because the wiped were taken for who they were.
name: wiped-node
about: Nodes come back with empty disks, count for nothing, and are added anew; nothing committed is lost.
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
    wipe: n2                   # back at once, as a stranger
  - at: 3s
    timeout: [n1, n3, n4, n5]  # elections without it
  - at: 4s
    join: n2
  - during: 6s..6.5s
    wipe: n3
  - during: 6.1s..7s           # now three of four who remember are needed
    crash: leader
  - at: 7.5s
    join: n3
  - during: 9s..10s            # two at once
    wipe: [n4, n5]
  - at: 11s
    join: [n4, n5]
  - during: 13.5s..15s         # a majority of those who were wiped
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
