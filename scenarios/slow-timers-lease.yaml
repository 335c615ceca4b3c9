# yaml-language-server: $schema=./schema.json
#
# slow-timers with lease reads, which followers serve too. Raft permits a wait for a heartbeat, so the scenario is only
# for the built-in Raft.
#
# Catches: a lease read that waits for the next heartbeat to renew the lease, or to bring the commit index.
name: slow-timers-lease
about: Without a fault, no lease read waits for a timer.

duration: 8m
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 3h..6h
  heartbeat: 1h
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 25s
  max_inflight: 4              # small limits give each activity many steps
  max_inflight_bytes: 512B
  max_append_bytes: 256B
  snapshot_every: 20
  snapshot_chunk: 64B

network:
  latency: 1ms..2ms

clients:
  count: 3
  rate: 0/s
  timeout: 1m
  reads_anywhere: true

timeline:
  - {at: 30s, timeout: n1}
  - {at: 31s, burst: 100}
  - {at: 1m, burst: {requests: 40, within: 200ms}}
  - {at: 2m, join: {nodes: n4, as: learner}}
  - {at: 121s, burst: 24}      # a leader first contacts a new member with its next entry
  - {at: 3m, burst: {requests: 10, within: 100ms}}
  - {at: 4m, transfer: n2}
  - {at: 5m, burst: 20}
  - {at: 300005ms, transfer: n3}
  - {at: 310s, burst: 24}      # a follower learns of a new leader's first commit with the next append

expect:
  - {during: 31s..8m, latency: "< 1m", subject: raftsim}   # a client pauses before it tries another node
  - {by: 170s, lag: 0, on: n4, subject: raftsim}
  - {by: 230s, lag: 0, on: n4, subject: raftsim}
  - {by: 241s, leader: n2, subject: raftsim}
  - {by: 301s, leader: n3, subject: raftsim}
