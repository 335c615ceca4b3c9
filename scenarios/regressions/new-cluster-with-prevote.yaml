# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. new-cluster-with-prevote.mutant reverts the fix and makes this scenario
# fail.
#
# The bug: pre-vote requests from term 0 were ignored, so a new cluster with PreVote never elected a leader.
name: new-cluster-with-prevote
about: A new cluster with PreVote elects a leader.
duration: 1s
seeds: 1..200
cluster:
  nodes: 3
  election_timeout: 10s
  pre_vote: true
network:
  latency: 5ms
timeline:
  - at: 100ms
    timeout: n1
expect:
  - always: safety
  - by: 200ms
    leader: elected
