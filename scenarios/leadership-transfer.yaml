# yaml-language-server: $schema=./schema.json
#
# Shows: leadership handed over again and again while clients write (Raft dissertation §3.10). The leader
# takes no more requests, brings its successor up to date and tells it to stand for election at once, which the others
# do not hold against it although they hear a leader (§4.2.3). Once the successor is paused and cannot win: the
# leader goes on after an election timeout. Once the leader crashes in the middle of it.
#
# Wrong would be: an accepted request lost on the way; a read served by the old leader when the
# new one has taken writes; requests refused for longer than an election timeout; nobody leading.
name: leadership-transfer
about: >
  Leadership is handed over while clients write; some of the successors cannot take it.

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

  - during: 5s..6s             # it is told when it cannot hear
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
