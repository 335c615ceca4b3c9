# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/etcd/issues/3068.
#
# The report: the leader's disk is full. It could not write and did not give way, and the whole cluster was out of reach
# until somebody removed the leader.
#
# Wrong would be: clients that wait for as long as the disk is full.
name: leader-without-disk-space
about: A leader that cannot write any more gives way to another.
duration: 12s
seeds: 1..200

cluster:
  nodes: 3

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 4s..9s
    disk: full
    on: leader

expect:
  - always: safety
  - history: linearizable
  - during: 6s..9s
    commits: ">= 50"
  - by: end
    replicas: identical
