# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/hashicorp/raft/pull/476.
#
# Reported bug: a removed follower kept running. When the leader failed, it campaigned and the members voted for it.
#
# Catches: a leader that is not a member.
name: removed-and-still-a-candidate
about: A removed node that keeps running is never elected.
duration: 12s
seeds: 1..200

cluster:
  nodes: 5

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - at: 0s
    timeout: n1                # n1 leads
  - at: 3s
    remove: n5
  - during: 5s..8s
    crash: leader
  - at: 5010ms
    timeout: n5

expect:
  - always: safety
  - history: linearizable
  - by: 5s
    members: [n1, n2, n3, n4]
  - during: 6s..8s
    commits: ">= 20"
  - by: end
    members: [n1, n2, n3, n4]
