# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3C, TestFigure83C, after Figure 8 of the Raft paper.
#
# The leader accepts a command and crashes, usually before it can commit; the lab repeats this 1,000 times. Servers
# restart only to keep three running. Later leaders therefore find uncommitted entries from many terms.
#
# Catches: an entry of an earlier term committed by counting replicas (§5.4.2); a committed entry that is overwritten;
# logs that do not converge.
name: mit-3c-figure-8
about: Leaders repeatedly crash right after accepting a command.

duration: 12s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..10ms

clients:
  count: 4
  rate: 100/s
  keys: 4
  mix: {get: 10%, put: 60%, append: 30%}
  timeout: 100ms

timeline:
  - repeat: 18                 # two leaders at most are down from these
    every: 300ms
    timeline:
      - during: 1s..1590ms
        crash: leader
  - repeat: 30                 # leaders that die with a command on few logs or none but theirs
    every: 350ms
    timeline:
      - at: 1s
        burst: {requests: 4, within: 6ms}
  - repeat: 9                  # and entries of several terms on few logs
    every: 500ms
    timeline:
      - during: 7s..7350ms
        partition: [[leader, follower], rest]
      - during: 7200ms..7600ms
        crash: leader

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - elections: ">= 24"
  - during: 1s..7s
    commits: ">= 20"
    subject: raftsim           # in other Rafts, a candidate with a stale log may delay the election
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes:
      - leader-crashed
      - logs-diverge
      - logs-diverge-over-terms
      - conflict-truncated
      - earlier-term-committed
      - restart-catches-up
      - retry-deduplicated
