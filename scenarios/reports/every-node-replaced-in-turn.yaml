# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/moby/swarmkit/issues/212.
#
# Reported bug: nodes stopped and rejoined one by one as new members, and the old members were never removed. Halfway
# through, the cluster lost its quorum.
#
# Catches: no leader after more than half of the nodes were replaced.
name: every-node-replaced-in-turn
about: Every node is replaced in turn by one with an empty disk.
duration: 20s
seeds: 1..200

cluster:
  nodes: 3

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - at: 2s
    join: {nodes: n4, instead_of: n1}
  - at: 6s
    join: {nodes: n5, instead_of: n2}
  - at: 10s
    join: {nodes: n6, instead_of: n3}
  - during: 14s..16s
    crash: [n1, n2, n3]

expect:
  - always: safety
  - history: linearizable
  - by: 14s
    members: [n4, n5, n6]
  - during: 14s..16s
    commits: ">= 50"
  - by: end
    members: [n4, n5, n6]
