# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotInit3D.
#
# All servers crash right after a snapshot that covers their whole log. They restart, crash again without writing, and
# restart again. The next command must get the right index.
#
# Catches: indexes that restart from 1; a snapshot lost in the second restart.
name: mit-3d-snapshot-init
about: Servers with a snapshot and an empty log restart twice.

duration: 5s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  rate: 0/s
  keys: 4
  mix: {get: 20%, put: 60%, append: 20%}
  timeout: 200ms

timeline:
  - at: 1s
    burst: {requests: 30, within: 300ms}
  - at: 1600ms                 # everything is applied everywhere
    snapshot: all
  - during: 2s..2050ms         # all come back from the snapshot alone
    crash: all
  - during: 2060ms..2100ms     # before anything was written
    crash: all
  - at: 3200ms
    burst: {requests: 10, within: 100ms}

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - by: 3200ms
    leader: elected
  - during: 3200ms..4s
    commits: ">= 10"
  - by: end
    replicas: identical
  - sometimes: log-compacted
