# yaml-language-server: $schema=../schema.json
#
# Source: the example deployments in docs/timeouts.md.
#
# Three nodes in one data center. Messages take under a millisecond, but one in 500 is held up for as long as a TCP
# retransmission takes. The leader crashes once, so every election after the second is needless.
#
# Catches: a failover that takes many election timeouts on a fast network.
name: one-datacenter
about: The leader crashes in a data center whose network is fast but has a long tail.
duration: 20s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 300ms..600ms
  heartbeat: 30ms
  check_quorum: true

network:
  latency: 200us..1ms
  tail: {share: 0.2%, delay: 20ms..250ms}

clients: {count: 2, rate: 5/s, mix: {put: 100%}, timeout: 250ms}

timeline:
  - {at: 10s..11s, for: 4s, crash: leader}

expect:
  - always: safety
  - history: linearizable
  - failover: "< 8s"
