# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. leader-cut-off-with-its-clock-set-back.mutant reverts the fix and makes
# this scenario fail.
#
# The clock of the leader, n1, jumps back two minutes, and n1 immediately stops receiving messages. The bug: its last
# contact with the followers now lay in the future, so it did not step down for two minutes.
name: leader-cut-off-with-its-clock-set-back
about: A leader isolated right after its clock jumps back steps down.
duration: 3s
seeds: 1..200
needs: check_quorum
cluster:
  nodes: 3
  pre_vote: true
  check_quorum: true
network: {latency: 5ms}
clients:
  count: 1
  rate: 20/s
  mix: {put: 100%}
timeline:
  - at: 0s
    timeout: n1
  - at: 500ms
    clock: {jump: -2m}
    on: n1
  - during: 501ms..502ms       # its heartbeats resume afterwards
    timeouts: {election: 20ms..40ms}
    on: n1
  - at: 503ms
    cut: {from: [n2, n3], to: n1}
expect:
  - always: safety
  - during: 1500ms..3s
    commits: ">= 1"
