# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3C, TestPersist13C.
#
# All servers crash and restart, then only the leader. Next the leader stays down while the others commit, then a
# follower does. Commands must commit after each step.
#
# Catches: an acknowledged command that was not durable; a forgotten term or vote; a restarted server that does not
# catch up.
name: mit-3c-persist-1
about: Acknowledged commands survive crashes of all servers, the leader and a follower.

duration: 6s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 1
  rate: 40/s
  keys: 2
  mix: {get: 40%, put: 30%, append: 30%}
  timeout: 200ms

timeline:
  - during: 1s..1100ms
    crash: all
  - during: 2s..2050ms
    crash: leader
  - during: 3s..4s
    crash: leader
  - during: 4500ms..5s
    crash: follower

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - by: 2s
    leader: elected
  - by: 3s
    leader: elected
  - during: 3s..4s             # two of three go on
    commits: ">= 5"
  - during: 4500ms..5s
    commits: ">= 12"
    elections: "== 0"
  - elections: ">= 4"
  - by: end
    replicas: identical
  - sometimes: [leader-crashed, restart-catches-up, earlier-term-committed]
