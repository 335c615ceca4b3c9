# yaml-language-server: $schema=./schema.json
#
# Shows: PreVote and CheckQuorum (Raft dissertation §9.6, §6.2, §4.2.3). A follower is cut off again and again, once in one
# direction only, and times out all the while. Nobody would vote for it, so its term stays, and when it is back it
# follows as if nothing had been. Gets are served by any node at a confirmed commit index (§6.4). At last
# the leader itself is cut off: it steps down of its own accord, and the others elect another.
#
# Wrong would be: an election because somebody came back; a leader that serves reads while another leads;
# a cluster that cannot elect at all because everyone is deaf to everyone.
name: undisturbed-leader
about: >
  A follower that was cut off comes back and disturbs nobody. A leader that is cut off steps down.

duration: 12s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  check_quorum: true
  reads: index

network:
  latency: 1ms..10ms

clients:
  count: 4
  rate: 40/s
  keys: 3
  mix: {get: 60%, put: 30%, cas: 10%}
  timeout: 200ms

timeline:
  - repeat: 3
    every: 1500ms
    timeline:
      - during: 2s..3s
        partition: [[follower], rest]

  - during: 6600ms..7600ms     # it is heard, and hears nobody
    cut: {from: all, to: follower}

  - during: 9s..10500ms
    partition: [[leader, follower], rest]

expect:
  - always: safety
  - history: linearizable
  - by: 2s
    leader: elected
  - during: 2s..9s             # whoever comes back
    elections: "== 0"
    terms: "== 0"
  - during: 2s..9s
    commits: ">= 100"
  - during: 9s..10500ms
    elections: ">= 1"
  - by: 10500ms
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [partition-with-writes]
