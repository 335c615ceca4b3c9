# yaml-language-server: $schema=./schema.json
#
# A rolling restart turns PreVote on (Raft dissertation §9.6), one node at a time. While the cluster is mixed, n3 still
# lacks PreVote, is cut off and raises its term, and then the leader crashes. The others must elect a leader with n3,
# whose term is ahead and whose log is behind. Once n3 has PreVote too, its isolation causes no election.
#
# Catches: a mixed cluster that elects no leader; an option that a restarted node ignores.
name: rolling-reconfiguration
about: A rolling restart turns PreVote on, and the mixed cluster survives faults.

duration: 13s
seeds: 1..200
needs: [pre_vote, check_quorum]

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  check_quorum: true

network:
  latency: 1ms..10ms

clients:
  count: 2
  rate: 20/s
  timeout: 200ms

timeline:
  - at: 1s                     # each node applies this at its next restart
    configure: {pre_vote: true}
  - during: 1s..1200ms
    crash: n1
  - during: 2s..2200ms
    crash: n2

  - during: 3500ms..5s
    partition: [[n3], rest]
  - during: 5s..7500ms
    crash: leader

  - during: 8s..8200ms
    crash: n3

  - during: 10500ms..12s
    partition: [[follower], rest]

expect:
  - always: safety
  - history: linearizable
  - by: 7400ms
    leader: elected
  - during: 5s..7500ms
    commits: ">= 1"
  - during: 10500ms..13s       # the isolated follower does not raise its term
    elections: "== 0"
    terms: "== 0"
  - by: end
    replicas: identical
