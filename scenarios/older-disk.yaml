# yaml-language-server: $schema=schema.json
#
# A follower's disk is rolled back to an older copy, so it loses entries that it has acknowledged. This is outside
# Raft's fault model, because the node may also have forgotten a vote. The built-in Raft detects it while the same
# leader is in charge. A failure means that the leader sent the lost entries again as if nothing had happened.
name: older-disk
about: A follower restarts from an older copy of its disk, and its leader must notice.
duration: 4s
seeds: 1..200
cluster:
  nodes: 5
clients:
  count: 2
  rate: 20/s
timeline:
  - during: 1.5s..2.5s
    disk: {end: as-begun}
    on: follower
expect:
  - always: safety
  - history: linearizable
  - during: 3s..4s
    commits: ">= 10"
