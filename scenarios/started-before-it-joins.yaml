# Shows: `restart` of a node that is no member yet, and `lag`. n4 runs from the beginning, with an empty disk and nobody to follow. It must neither
# stand for election nor disturb anybody. At 8s it is made a member, and has to catch up with all that was written, over a slow disk.
#
# Wrong would be: a node that elects itself since it knows of no other; a newcomer that fetches one snapshot after the other and never gets
# into step.
name: started-before-it-joins
about: A node runs long before it is a member, disturbs nobody, and gets into step once it has joined.
duration: 20s
seeds: 1..200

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
  - during: 8s..20s            # nor does it come with a later term than the leader's
    terms: "== 0"
  - by: 15s
    members: [n1, n2, n3, n4]
  - by: 18s
    lag: "< 50"
  - by: end
    replicas: identical
