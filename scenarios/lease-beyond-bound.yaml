# Leases depend on bounded clock drift (Raft dissertation §6.4.1). Here the bound is 0.1%, but the leader's clock runs
# at half speed. The leader is partitioned away. The other nodes wait out the lease, elect a new leader and accept
# writes. The old leader still considers its lease valid and serves stale reads. See
# https://github.com/tikv/tikv/issues/964.
#
# The violation is expected: it shows that the bound is necessary. The refinement check is off, because it would fail
# at the first lease read after the election, before any client sees a stale value.
name: lease-beyond-bound
about: A leader whose clock drifts beyond the lease's bound serves a stale read.
duration: 6s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..160ms
  heartbeat: 40ms
  check_quorum: true
  reads: lease
  clock_drift: 0.1%

network:
  latency: 1ms

clients:
  count: 24
  rate: 60/s
  keys: 1
  mix: {get: 85%, put: 15%}
  timeout: 30ms

timeline:
  - at: 0s                     # n2 nearly always times out first
    timeouts: {election: 150ms..2s}
    on: [n1, n3]
  - repeat: 4
    every: 1s
    timeline:
      - at: 1s
        transfer: n1
      - during: 1300ms..1900ms
        clock: {drift: -50%}
        on: n1
      - during: 1500ms..1900ms
        partition: [[n1], rest]

expect:
  - always: [election-safety, leader-completeness, state-machine-safety, committed-entries]  # the logs stay safe
  - violates: linearizability
