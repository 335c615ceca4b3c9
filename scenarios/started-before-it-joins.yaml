# Demonstrates `lag`, and `restart` of a non-member. n4 runs from the start with an empty disk and no configuration.
# It must not campaign or disrupt the cluster. At 8s it joins and must catch up on a slow disk.
#
# Catches: a non-member that elects itself; a new member that installs snapshot after snapshot without catching up.
name: started-before-it-joins
about: A node runs long before it joins, causes no election, and then catches up.
duration: 20s
seeds: 1..200
needs: group_commit

cluster:
  nodes: 3
  snapshot_every: 100
  snapshot_keep: 20

clients:
  count: 4
  rate: 40/s
  keys: 8

timeline:
  - at: 1s
    restart: n4
  - at: 1s
    disk: {sync: 20ms..40ms}
    on: n4
  - at: 8s
    join: n4

expect:
  - always: safety
  - history: linearizable
  - during: 1s..8s
    terms: "== 0"
  - during: 8s..20s            # it must not bring a higher term than the leader's
    terms: "== 0"
  - by: 15s
    members: [n1, n2, n3, n4]
  - by: 18s
    lag: "< 50"
  - by: end
    replicas: identical
