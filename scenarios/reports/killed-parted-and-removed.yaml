# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/nats-io/nats-server/issues/7545.
#
# Reported bug: in quick succession, one of five nodes was isolated, it and two others were killed, and a fourth was
# removed. A few writes acknowledged at that time were lost.
#
# Catches: an acknowledged write that is missing after recovery.
name: killed-parted-and-removed
about: A partition, three crashes and a removal at once lose no acknowledged write.
duration: 14s
seeds: 1..200

cluster:
  nodes: 5

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 4s..8s
    partition: [n1, rest]
  - during: 4200ms..7s
    crash: [n1, n2, n3]
  - at: 4300ms
    remove: n4

expect:
  - always: safety
  - history: linearizable
  - by: 12s
    members: [n1, n2, n3, n5]
  - by: end
    replicas: identical
