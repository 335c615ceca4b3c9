# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. transfer-by-a-clock-set-back.mutant reverts the fix and makes this
# scenario fail.
#
# n1 transfers leadership to n2, the message is lost, and n1's clock jumps back. The bug: n1 rejected all requests
# until its clock caught up.
name: transfer-by-a-clock-set-back
about: A failed transfer times out even if the leader's clock jumps back.
duration: 1s
seeds: 1..200
cluster:
  nodes: 3
  election_timeout: 1s..2s
network:
  latency: 5ms
clients:
  count: 1
timeline:
  - at: 0s
    timeout: n1
  - at: 800ms
    cut: {from: n1, to: n2}
  - at: 850ms
    transfer: n2
  - at: 900ms
    clock: {jump: -1h}
    on: n1
expect:
  - always: safety
  - liveness: core
