# Reads by lease (Raft dissertation §6.4.1): a leader that a majority has answered lately serves reads at once, since
# whoever answered has promised to elect nobody else for a while. Clocks run up to 1.9% fast or slow, and
# the lease counts with 2%. Leaders are cut off, and go on to serve reads for as long as they may; leadership is handed over.
#
# Wrong would be: a read that lacks what was acknowledged before it began: a lease that outlasts the promises it
# rests on, that is counted from the answer and not from the question, or that outlives a transfer.
name: lease-reads
about: Leaders serve reads by lease on clocks that drift within the bound, while they are cut off and replaced; no read is stale.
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
      # Answers wait on their way while the leader's questions do not arrive any more: it is told of promises that have nearly run out.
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
