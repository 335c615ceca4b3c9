# A leader with a lease transfers leadership and receives nothing afterwards (Raft dissertation §6.4.1, §3.10). The
# target wins immediately, because voters ignore the lease during a transfer. The old leader must therefore drop its
# lease when it sends TimeoutNow, before the lease expires.
#
# Catches: a read served by the old leader after the new one acknowledged a write.
name: lease-handed-over
about: A leader gives up its lease when it transfers leadership.
duration: 16s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 200ms..300ms
  heartbeat: 40ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 200ms

network:
  latency: 1ms..4ms

clients:
  count: 8
  rate: 40/s
  keys: 1
  mix: {get: 85%, put: 15%}
  timeout: 200ms

timeline:
  - repeat: 10
    every: 1500ms
    timeline:
      - at: 1s
        transfer: follower
      - during: 1s..1300ms
        cut: {from: followers, to: leader}
      - at: 1020ms                # these clients find the new leader
        burst: {requests: 30, within: 100ms}

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..16s
    elections: ">= 5"
    commits: ">= 300"
  - by: end
    leader: elected
  - by: end
    replicas: identical
