# Demonstrates `bandwidth`. Links carry 64 KiB a second, and clients write 2 KiB values, so heartbeats queue behind
# entries. Small windows (Raft dissertation §10.2.1) keep the queueing delay below an election timeout, even while a
# restarted node catches up.
#
# Catches: a leader that repeatedly saturates its links until followers time out.
name: thin-line
about: On 64 KiB/s links, flow control keeps heartbeats from queueing behind entries.
duration: 20s
seeds: 1..200
needs: flow_control

cluster:
  nodes: 3
  election_timeout: 1s..2s
  heartbeat: 100ms
  max_inflight: 4
  max_inflight_bytes: 8KiB

network:
  latency: 5ms..20ms
  bandwidth: 64KiB/s

clients:
  count: 4
  rate: 3/s
  keys: 4
  mix: {get: 20%, put: 80%}
  value_size: 2KiB
  timeout: 2s

timeline:
  - during: 5s..6s
    crash: follower

expect:
  - always: safety
  - history: linearizable
  - by: 4s
    leader: elected
  - during: 4s..20s
    elections: "== 0"
  - during: 5s..20s
    commits: ">= 60"
  - by: end
    replicas: identical
