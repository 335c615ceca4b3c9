# yaml-language-server: $schema=./schema.json
#
# PreVote and CheckQuorum (Raft dissertation §9.6, §6.2, §4.2.3). A follower is isolated repeatedly, once in one
# direction only. It wins no pre-vote, so its term stays the same and it rejoins without disruption. Any node serves
# ReadIndex reads (§6.4). Finally the leader is isolated and steps down, and the others elect a new one.
#
# Catches: an election caused by a reconnecting node; reads served by a deposed leader; leader stickiness that blocks
# all elections.
name: undisturbed-leader
about: With PreVote and CheckQuorum, a reconnecting follower causes no election.

duration: 12s
seeds: 1..200
needs: [pre_vote, check_quorum]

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

  - during: 6600ms..7600ms     # it can send but not receive
    cut: {from: all, to: follower}

  - during: 9s..10500ms
    partition: [[leader, follower], rest]

expect:
  - always: safety
  - history: linearizable
  - by: 2s
    leader: elected
  - during: 2s..9s             # no reconnecting node causes an election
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
