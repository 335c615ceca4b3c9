# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3C, TestUnreliableAgree3C.
#
# Five servers run on a network that loses 10% of messages and delays the rest by up to 27 ms. Fifty batches of five
# commands must commit. Then the network heals and all servers agree.
#
# Catches: a lost message that is not resent; a command committed twice because its reply was lost; endless elections
# caused by lost heartbeats.
name: mit-3c-unreliable-agree
about: Batches of five commands commit with 10% message loss.

duration: 6s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..27ms
  loss: 10%

clients:
  count: 5
  rate: 0/s
  keys: 2
  mix: {put: 50%, append: 50%}
  timeout: 200ms

timeline:
  - repeat: 49
    every: 80ms
    timeline:
      - at: 1s
        burst: 5
  - at: 5s                     # the network heals
    network: {latency: 1ms..3ms, loss: 0%}
  - at: 5800ms
    burst: 1

expect:
  - always: safety
  - history: linearizable
  - first_leader: "< 1s"       # lost heartbeats can depose a leader at any moment
  - during: 1s..5s
    commits: ">= 230"
  - commits: ">= 240"          # of 246; a client gives up after five attempts
  - by: end
    replicas: identical
  - sometimes: [term-changes]
