# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/allengeorge/libraft/issues/16.
#
# The report: a bad network repeats packets. Heartbeats of a leader that is gone keep arriving, and its followers go on
# waiting for it.
#
# Wrong would be: no election long after the leader has failed.
name: heartbeats-come-twice
about: Repeated heartbeats do not hide that the leader is gone.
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
