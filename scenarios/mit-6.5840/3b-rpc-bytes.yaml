# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestRPCBytes3B.
#
# Ten commands of 5000 bytes are submitted in sequence. Total traffic between the servers must stay close to one copy
# of each command per follower.
#
# Catches: premature or redundant retransmission; followers that forward entries; heartbeats that carry entries.
name: mit-3b-rpc-bytes
about: Each 5000-byte command is sent to each follower once.

duration: 3s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  rate: 0/s
  keys: 1
  mix: {put: 100%}
  value_size: 5000B

timeline:
  - repeat: 10
    every: 100ms
    timeline:
      - at: 1s
        burst: 1

expect:
  - always: safety
  - history: linearizable
  - elections: "== 1"
  - during: 1s..2s
    commits: "== 10"
  - during: 1s..2s
    bytes: ">= 100000"         # ten times 5000 bytes to two followers
  - during: 1s..2s
    bytes: "<= 110000"         # plus headers, replies and heartbeats; the lab allows 200,000
  - by: end
    replicas: identical
