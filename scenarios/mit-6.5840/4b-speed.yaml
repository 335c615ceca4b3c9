# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestSpeed4B.
#
# One client puts 1,000 values in sequence. At least three must complete per heartbeat interval.
#
# Catches: a leader that replicates only with heartbeats; delayed replies from followers or the leader.
name: mit-4b-speed
about: Sequential requests complete much faster than the heartbeat interval.

duration: 3s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 1
  rate: 1000/s                 # the next as soon as the one before is acknowledged
  keys: 1
  mix: {put: 100%}

expect:
  - always: safety
  - history: linearizable
  - elections: "== 1"
  - during: 1s..3s
    commits: ">= 120"          # forty heartbeats, three for each
  - during: 1s..3s
    commits: ">= 230"
  - by: end
    replicas: identical
