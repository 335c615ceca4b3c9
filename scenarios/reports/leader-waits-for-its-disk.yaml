# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/etcd/issues/7617.
#
# Reported bug: the leader's fsync took longer than an election timeout and blocked its heartbeats, so it was deposed.
# An entry commits once any majority has persisted it, with or without the leader (Raft dissertation §10.2.1).
#
# Catches: an election; writes that wait for the slow disk.
name: leader-waits-for-its-disk
about: A leader with a slow disk stays leader and commits through its followers.
duration: 12s
seeds: 1..200

cluster:
  nodes: 3
  check_quorum: true

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 4s..9s
    disk: {sync: 1s..2s}
    on: leader

expect:
  - always: safety
  - history: linearizable
  - during: 4s..9s
    elections: "== 0"
    commits: ">= 100"
    subject: raftsim           # other Rafts may send no heartbeat, or apply nothing, while they wait for their own disk
  - by: end
    replicas: identical
