# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/openmessaging/dledger/pull/25.
#
# The report: the leader and one follower cannot reach each other, and both reach the third node. The one that misses
# the leader stands for election over and over, and the cluster never comes to rest.
#
# Wrong would be: an election while the leader still reaches a majority.
name: two-of-three-cannot-talk
about: A broken line between the leader and one follower changes no leader.
duration: 12s
seeds: 1..200

cluster:
  nodes: 3
  pre_vote: true
  check_quorum: true

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - at: 0s
    timeout: n1                # n1 leads
  - during: 4s..9s
    cut: {from: n1, to: n2}
  - during: 4s..9s
    cut: {from: n2, to: n1}

expect:
  - always: safety
  - history: linearizable
  - during: 4s..12s
    elections: "== 0"
  - during: 4s..9s
    commits: ">= 100"
  - by: end
    replicas: identical
