# yaml-language-server: $schema=./schema.json
#
# Leadership transfer under load (Raft dissertation §3.10). The leader stops accepting requests, brings the target up
# to date and tells it to campaign immediately, bypassing leader stickiness (§4.2.3). In one transfer the target is
# paused, so the leader aborts after an election timeout. In another the leader crashes.
#
# Catches: an accepted request that is lost; a stale read at the old leader; requests rejected for longer than an
# election timeout; no leader.
name: leadership-transfer
about: Leadership is transferred repeatedly while clients write.

duration: 9s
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
  loss: 1%

clients:
  count: 4
  rate: 40/s
  keys: 3
  mix: {get: 50%, put: 30%, append: 10%, cas: 10%}
  timeout: 200ms

timeline:
  - repeat: 8
    every: 400ms
    timeline:
      - at: 1500ms
        transfer: follower

  - during: 5s..6s             # the target is paused during the transfer
    pause: n1
  - at: 5050ms
    transfer: n1

  - at: 7s
    transfer: follower
  - during: 7005ms..8s
    crash: leader

expect:
  - always: safety
  - history: linearizable
  - by: 1500ms
    leader: elected
  - during: 1500ms..5s
    elections: ">= 6"
    commits: ">= 50"
  - during: 5500ms..7s         # also while one of five is paused
    commits: ">= 20"
  - by: 8s
    leader: elected
  - by: end
    replicas: identical
