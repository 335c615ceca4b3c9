# yaml-language-server: $schema=../schema.json
#
# Source: the example deployments in docs/timeouts.md.
#
# Three nodes on a fast network, with disks that take 20 to 100 ms per sync. A vote counts only when it is on disk, so
# the disks set the length of an election. The leader crashes once, so every election after the second is needless.
#
# Catches: elections that do not converge although the timeouts are several times the sync time.
name: slow-syncs
about: The leader crashes in a cluster whose disks are much slower than its network.
duration: 20s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 500ms..1s
  heartbeat: 50ms
  check_quorum: true

network:
  latency: 200us..1ms

clients: {count: 2, rate: 5/s, mix: {put: 100%}, timeout: 1s}

timeline:
  - {at: 0s, disk: {sync: 20ms..100ms}}
  - {at: 10s..11s, for: 4s, crash: leader}

expect:
  - always: safety
  - history: linearizable
