# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/Hoverbear/old-raft-rs/issues/27.
#
# The report: a follower sends and does not hear. It stands for election again and again, each time in a higher term,
# and whoever hears of that deposes a leader that is well. With `pre_vote` it has to ask first.
#
# Wrong would be: a term that goes up, or a leader that changes, while the follower is deaf.
name: follower-hears-nobody
about: A follower that sends and does not hear disturbs no leader.
duration: 12s
seeds: 1..200

cluster:
  nodes: 5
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
    cut: {from: [n1, n2, n4, n5], to: n3}

expect:
  - always: safety
  - history: linearizable
  - during: 4s..12s
    terms: "== 0"
  - by: end
    replicas: identical
