# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3C, TestUnreliableChurn3C.
#
# Three clients write on a lossy, slow network while random servers are isolated, crash and restart faster than the
# cluster can settle. At the end all servers are up, and every acknowledged value must be in the log.
#
# Catches: a lost or duplicated value; a cluster that does not recover.
name: mit-3c-unreliable-churn
about: Servers are isolated, crash and restart on a lossy network while clients write.

duration: 15s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..27ms
  loss: 10%

clients:
  count: 3
  rate: 40/s
  keys: 3
  mix: {get: 20%, put: 30%, append: 30%, cas: 20%}
  timeout: 200ms

timeline:
  - repeat: 10                 # three fault cycles with different periods
    every: 1200ms
    timeline:
      - during: 1s..1900ms
        crash: random(1)
  - repeat: 6
    every: 1900ms
    timeline:
      - during: 1300ms..2700ms
        crash: random(1)
  - repeat: 11
    every: 1s
    timeline:
      - during: 1700ms..2400ms
        partition: [[random(1)], rest]
  - at: 13s                    # the network heals
    network: {latency: 1ms..3ms, loss: 0%}

expect:
  - always: safety
  - history: linearizable
  - first_leader: "< 1s"       # lost heartbeats can depose a leader at any moment
  - during: 1s..13s
    commits: "> 0"             # usually over 100, but random faults and losses can prevent a leader for most of it
    subject: raftsim           # in other Rafts, a candidate with a stale log may delay the election
  - by: 14s
    leader: elected
  - during: 14s..15s
    commits: ">= 100"
  - by: end
    replicas: identical
  - sometimes:
      - leader-crashed
      - term-changes
      - restart-catches-up
      - partition-with-writes
      - minority-leader-steps-down
      - logs-diverge
      - conflict-truncated
      - retry-deduplicated
