# yaml-language-server: $schema=./schema.json
#
# Leaders crash during bursts of several hundred writes. Many entries are then on only a few disks, and followers have
# received different prefixes. The logs diverge for a while and must converge.
#
# Catches: an acknowledged write that is lost; a write that two leaders accepted and that is applied twice; a log that
# never converges; a backlog that never drains.
name: heavy-load
about: Leaders crash during bursts of hundreds of writes; the logs converge.

duration: 8s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..10ms
  loss: 2%
  duplicate: 1%
  reorder: 2%

clients:
  count: 4
  rate: 50/s
  keys: 16
  mix: {get: 10%, put: 60%, append: 20%, cas: 10%}
  timeout: 250ms

timeline:
  - repeat: 3
    every: 1500ms
    timeline:
      - at: 1500ms
        burst: {requests: 300, within: 100ms}
      - during: 1550ms..2500ms # half of the burst is in flight
        crash: leader

  - at: 6s
    burst: 200                 # all at once
  - during: 6005ms..6300ms     # the leader's messages are lost during the burst
    cut: {from: leader, to: followers}

expect:
  - always: safety
  - history: linearizable
  - by: 1500ms
    leader: elected
  - during: 1500ms..6s
    commits: ">= 600"
  - by: 7500ms
    leader: elected
  - during: 6s..8s
    commits: ">= 200"
  - by: end
    replicas: identical
  - sometimes: [leader-crashed, logs-diverge, conflict-truncated, restart-catches-up, retry-deduplicated, earlier-term-committed]
