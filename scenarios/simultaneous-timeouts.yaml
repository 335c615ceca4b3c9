# yaml-language-server: $schema=./schema.json
#
# All election timers fire at the same instant, eight times. Every node votes for itself, and randomized timeouts must
# resolve each split vote.
#
# Catches: endless split votes because nodes pick equal or fixed timeouts; two leaders in one term; a leader that
# stays in its old term after campaigning again.
name: simultaneous-timeouts
about: All election timers fire at once; randomized timeouts resolve the split vote.

duration: 8s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..10ms

clients:
  count: 2
  rate: 20/s
  keys: 4
  timeout: 200ms

timeline:
  - repeat: 4                  # while a leader is in place
    every: 700ms
    timeline:
      - at: 1s
        timeout: all

  - repeat: 4                  # and in the middle of the election before
    every: 25ms
    timeline:
      - at: 4s
        timeout: all

expect:
  - always: safety
  - history: linearizable
  - leader: elected
    within: {terms: 10}
    of: timeout
  - by: 6s
    leader: elected
  - during: 6s..8s
    commits: ">= 40"
  - by: end
    replicas: identical
  - sometimes: [split-vote, term-changes]
