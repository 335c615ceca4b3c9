# What a lease rests on, shown by taking it away (Raft dissertation §6.4.1): the leader's clock runs at half
# speed, and the lease counts with 0.1%. The leader is cut off. When the others' promises have run out they elect another and
# write; by the old leader's clock its lease still holds, and it serves reads of the past. That was the fear of
# https://github.com/tikv/tikv/issues/964.
#
# This file keeps a failure that is meant to be: it shows that the clients see a stale read, and that the bound is needed. The
# property refinement would tell sooner, of the first read by a lease that another has been elected under, stale or not; it is
# left out.
name: lease-beyond-bound
about: A leader whose clock is slower than the lease allows for serves a stale read.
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
  - at: 0s                     # n2 is nearly always the first to miss a leader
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
  - always: [election-safety, leader-completeness, state-machine-safety, committed-entries]  # of the logs nothing is lost
  - violates: linearizability
