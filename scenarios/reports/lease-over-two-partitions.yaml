# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/sofastack/sofa-jraft/pull/34.
#
# Reported bug: the leader lost contact with one follower, then with the other. The two elected a new leader while the
# old one relied on a lease that it had extended too far. Both served reads for two seconds.
#
# Catches: a stale read.
name: lease-over-two-partitions
about: A lease expires before the next election, even if followers are lost one by one.
duration: 9s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 30ms
  check_quorum: true
  reads: lease

clients:
  count: 12
  rate: 40/s
  keys: 1
  mix: {get: 80%, put: 20%}
  timeout: 50ms

timeline:
  - during: 3s..3100ms
    partition: [follower, rest]
  - during: 3100ms..8s
    partition: [leader, rest]

expect:
  - always: safety
  - history: linearizable
  - during: 4500ms..8s
    commits: ">= 1"
