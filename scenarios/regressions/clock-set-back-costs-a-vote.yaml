# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. clock-set-back-costs-a-vote.mutant reverts the fix and makes this scenario
# fail.
#
# n3 is wiped and rejoins twice. In between, the leader's clock jumps back, so n3's newest incarnation seems to be the
# older one. The bug: on a repeated join request, the leader demoted n3 to a learner.
name: clock-set-back-costs-a-vote
about: A leader whose clock jumps back does not demote a rejoined node.
duration: 3s
seeds: 1..200
cluster:
  nodes: 3
network:
  latency: 5ms
clients:
  count: 1
  rate: 20/s
timeline:
  - at: 1s
    wipe: n3
  - at: 1300ms
    wipe: n3
  - at: 1301ms                 # before the leader learns of the second wipe
    join: n3
  - at: 2s
    clock: {jump: -1m}
    on: leader
  - at: 2300ms
    join: n3
expect:
  - always: safety
  - history: linearizable
  - by: 3s
    members: [n1, n2, n3]
