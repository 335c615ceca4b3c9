# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. late-word-costs-a-vote.mutant reverts the fix and makes this scenario
# fail.
#
# n3 sends a ReadIndex request, is wiped and rejoins. The request arrives much later. The bug: the leader concluded
# that n3 had been wiped again, and demoted it to a learner on a repeated join request.
name: late-word-costs-a-vote
about: A message from before a wipe does not demote the rejoined node.
duration: 3s
seeds: 1..200
cluster:
  nodes: 3
  reads: index
network:
  latency: 5ms
clients:
  rate: 40/s
  mix: {get: 100%}
  reads_anywhere: true
timeline:
  - during: 900ms..2s
    hold: {from: n3, to: all, messages: [ReadIndex]}
  - at: 1s
    wipe: n3
  - at: 1050ms
    join: n3
  - at: 2005ms
    join: n3
expect:
  - always: safety
  - history: linearizable
  - by: 3s
    members: [n1, n2, n3]
