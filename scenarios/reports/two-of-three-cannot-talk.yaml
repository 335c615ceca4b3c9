# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/openmessaging/dledger/pull/25.
#
# Reported bug: the leader and one follower could not reach each other, but both reached the third node. The follower
# campaigned repeatedly, and the cluster never stabilized.
#
# Catches: an election while the leader still reaches a majority.
name: two-of-three-cannot-talk
about: A broken link between the leader and one follower causes no election.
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
