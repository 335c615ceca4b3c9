# A lease is safe only if a majority honors it, even after restarting (Raft dissertation §6.4.1). Leases are not
# persisted, so a restarted node waits for a full lease duration before it votes. Here the leader is partitioned away,
# the followers restart, and time out early. Clients keep reading from the old leader.
#
# Catches: a campaign or election while the old lease may be valid; a read served by the old leader after the new one
# acknowledged a write.
name: lease-over-restarts
about: Followers honor the leader's lease across a restart.
duration: 7s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 300ms..400ms
  heartbeat: 40ms
  check_quorum: true
  reads: lease
  lease: 300ms

network:
  latency: 1ms..4ms

clients:
  count: 8
  rate: 40/s
  keys: 1
  mix: {get: 85%, put: 15%}
  timeout: 200ms

timeline:
  - repeat: 4
    every: 1500ms
    timeline:
      - during: 1s..1600ms
        partition: [[leader], rest]
      - during: 1s..1200ms        # after the restart, their timers fire from 1170 ms on; the lease lasts until 1320 ms
        timers: {early: 200ms}
        on: followers
      - during: 1005ms..1020ms
        crash: followers
      - at: 1170ms
        burst: {requests: 30, within: 100ms}

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..7s
    elections: ">= 3"
    commits: ">= 100"
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [read-by-lease, term-changes]
