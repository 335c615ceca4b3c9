# yaml-language-server: $schema=../schema.json
#
# Source: the example deployments in docs/timeouts.md.
#
# Five nodes in three regions. On the links between regions, one message in 200 is held up as by a TCP retransmission.
# The leader crashes once, so every election after the second is needless.
#
# Catches: elections that do not converge when the latencies between nodes differ widely.
name: three-regions
about: The leader crashes in a cluster that spans three regions.
duration: 20s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 1s..2s
  heartbeat: 100ms
  check_quorum: true

network:
  latency: 200us..1ms          # within a region, and for clients
  regions: {us: [n1, n2], eu: [n3, n4], ap: [n5]}
  links:
    - {between: [us, eu], latency: 38ms..42ms, tail: {share: 0.5%, delay: 200ms..600ms}}
    - {between: [us, ap], latency: 75ms..85ms, tail: {share: 0.5%, delay: 200ms..600ms}}
    - {between: [eu, ap], latency: 110ms..120ms, tail: {share: 0.5%, delay: 200ms..600ms}}

clients: {count: 2, rate: 5/s, mix: {put: 100%}, timeout: 1s}

timeline:
  - {at: 10s..11s, for: 4s, crash: leader}

expect:
  - always: safety
  - history: linearizable
