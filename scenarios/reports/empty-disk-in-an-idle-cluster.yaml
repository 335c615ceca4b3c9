# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/baidu/braft/issues/292.
#
# Reported bug: a follower restarted with an empty disk while no client was writing. Heartbeats did not reveal the
# missing entries, so it stayed empty until the next write.
#
# Catches: a node that is still empty after seconds of heartbeats.
name: empty-disk-in-an-idle-cluster
about: A wiped node catches up in an idle cluster.
duration: 10s
seeds: 1..200

cluster:
  nodes: 3

clients:
  count: 2
  rate: 0/s
  keys: 4
  mix: {put: 100%}

timeline:
  - at: 1s
    burst: 30
  - during: 3s..4s
    wipe: n3
  - at: 5s
    join: n3

expect:
  - always: safety
  - history: linearizable
  - by: 8s
    members: [n1, n2, n3]
  - by: 8s
    lag: "< 1"
  - by: end
    replicas: identical
