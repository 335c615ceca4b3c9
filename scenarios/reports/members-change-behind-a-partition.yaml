# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/RedisLabs/redisraft/issues/17.
#
# Reported bug: a node was removed while the leader was unknowingly isolated, and both the old and the new leader
# acted on the removal. Appends acknowledged around that time were lost.
#
# Catches: a lost or duplicated append.
name: members-change-behind-a-partition
about: A removal while the leader is cut off loses no append.
duration: 14s
seeds: 1..200

cluster:
  nodes: 5

clients:
  count: 4
  rate: 20/s
  keys: 4
  mix: {get: 30%, append: 70%}

timeline:
  - at: 0s
    timeout: n1                # n1 leads
  - during: 4s..9s
    partition: [n1, rest]
  - at: 5s
    remove: n4

expect:
  - always: safety
  - history: linearizable
  - by: 12s
    members: [n1, n2, n3, n5]
  - by: end
    replicas: identical
