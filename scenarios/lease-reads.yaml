# Lease reads (Raft dissertation §6.4.1). A leader with recent replies from a majority serves reads locally, because
# those followers will not vote for another node until the lease expires. Clocks drift by up to 1.9%, within the bound
# of 2%. Leaders are partitioned away while their leases are valid, and leadership is transferred.
#
# Catches: stale reads from a lease that outlasts the followers' timers, is measured from the reply instead of the
# request, or survives a transfer.
name: lease-reads
about: Lease reads stay linearizable under bounded clock drift and leader changes.
duration: 14s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 40ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 200ms
  clock_drift: 2%

network:
  latency: 1ms..10ms

clients:
  count: 8
  rate: 60/s
  keys: 2
  mix: {get: 70%, put: 30%}
  timeout: 200ms

timeline:
  - at: 500ms
    clock: {drift: 1.9%}
    on: [n1, n2]
  - at: 500ms
    clock: {drift: -1.9%}
    on: [n3, n4]
  - repeat: 5
    every: 2s
    timeline:
      # Replies are held and new heartbeats are lost, so the leader learns of leases that have nearly expired.
      - during: 1900ms..2050ms
        cut: {from: leader, to: rest}
      - during: 1900ms..2050ms
        hold: {from: followers, to: leader}
      - during: 2050ms..3s
        partition: [[leader], rest]
      - at: 3500ms
        transfer: follower

expect:
  - always: safety
  - history: linearizable
  - during: 1s..14s
    commits: ">= 500"
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [partition-with-writes, term-changes]
