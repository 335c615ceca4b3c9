# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/databendlabs/openraft/pull/2002.
#
# Reported bug: a node was removed, wiped and added again under its old ID. While replaying the log, it formed a
# quorum under an old configuration, causing split brain.
#
# Catches: two leaders in one term; an entry committed under an outdated configuration.
name: same-name-new-disk
about: A wiped node with its old ID counts only after it has rejoined.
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
