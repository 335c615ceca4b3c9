# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/Hoverbear/old-raft-rs/issues/27.
#
# Reported bug: a follower could send but not receive. It campaigned with ever higher terms, deposing a healthy leader
# each time. `pre_vote` prevents this.
#
# Catches: a term or leader change while the follower cannot receive.
name: follower-hears-nobody
about: A follower that can send but not receive does not disrupt the leader.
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
