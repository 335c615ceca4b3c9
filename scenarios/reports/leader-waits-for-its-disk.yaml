# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/etcd/issues/7617.
#
# The report: the leader's disk takes seconds to save, longer than an election timeout. Heartbeats that waited for the
# disk as well cost the leader its office. An entry is committed once a majority has saved it, and the leader need not
# be among them (Raft dissertation §10.2.1).
#
# Wrong would be: an election, or writes that wait for the slow disk.
name: leader-waits-for-its-disk
about: A leader with a slow disk stays in office, and the others' disks are enough to commit.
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
    subject: raftsim           # others may send no heartbeat, or apply nothing, while they wait for their own disk
  - by: end
    replicas: identical
