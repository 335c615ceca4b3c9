# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/allengeorge/libraft/issues/16.
#
# Reported bug: the network duplicated packets. Heartbeats from a dead leader kept arriving, so its followers never
# timed out.
#
# Catches: no election long after the leader failed.
name: heartbeats-come-twice
about: Duplicated heartbeats do not hide a leader failure.
duration: 10s
seeds: 1..200

network: {duplicate: 50%, reorder: 10%}
cluster:
  nodes: 3

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 4s..8s
    crash: leader

expect:
  - always: safety
  - history: linearizable
  - during: 6s..8s
    commits: ">= 20"
  - by: end
    replicas: identical
