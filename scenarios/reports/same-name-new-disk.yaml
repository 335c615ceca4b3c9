# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/databendlabs/openraft/pull/2002.
#
# The report: a node is removed, loses its disk, and is added again under its old name. It reads the log from the
# beginning, where an old configuration makes it a majority with few others, and the cluster falls apart in two.
#
# Wrong would be: two leaders of one term, or an entry committed by a majority of the past.
name: same-name-new-disk
about: A node that returns under its old name with an empty disk counts only from when it has joined again.
duration: 14s
seeds: 1..200

cluster:
  nodes: 3
  snapshot_every: 100

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - at: 3s
    remove: n3
  - during: 4s..5s
    wipe: n3
  - at: 6s
    join: n3
  - during: 6500ms..8s
    crash: leader

expect:
  - always: safety
  - history: linearizable
  - by: 12s
    members: [n1, n2, n3]
  - by: end
    replicas: identical
