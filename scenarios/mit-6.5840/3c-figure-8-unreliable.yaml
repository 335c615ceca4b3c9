# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3C, TestFigure8Unreliable3C.
#
# Like the Figure 8 test, but leaders are isolated instead of crashed. The network loses messages, and later delays
# replies so long that they arrive several elections late, in any order.
#
# Catches: a stale reply treated as current; a stale append that overwrites newer entries; a committed entry that is
# overwritten.
name: mit-3c-figure-8-unreliable
about: Leaders with uncommitted entries are isolated on a lossy, reordering network.

duration: 13s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..27ms
  loss: 10%

clients:
  count: 4
  rate: 40/s
  keys: 4
  mix: {get: 10%, put: 60%, append: 30%}
  timeout: 200ms

timeline:
  - repeat: 20
    every: 400ms
    timeline:
      - during: 1s..1750ms
        partition: [[leader], rest]
  - repeat: 40
    every: 200ms
    timeline:
      - at: 1s
        burst: {requests: 3, within: 10ms}
  - during: 4s..9s             # some answers come long after they matter
    network: {latency: 1ms..60ms, reorder: 30%, duplicate: 5%}
  - at: 10s                    # the network heals
    network: {latency: 1ms..3ms, loss: 0%}

expect:
  - always: safety
  - history: linearizable
  - elections: ">= 6"
  - by: 12s
    leader: elected
  - during: 12s..13s
    commits: ">= 130"
  - by: end
    replicas: identical
  - sometimes:
      - logs-diverge
      - logs-diverge-over-terms
      - conflict-truncated
      - earlier-term-committed
      - minority-leader-steps-down
      - retry-deduplicated
      - split-vote
