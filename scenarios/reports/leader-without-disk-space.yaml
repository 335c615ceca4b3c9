# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/etcd/issues/3068.
#
# Reported bug: the leader's disk was full. It neither wrote nor stepped down, and the cluster was unavailable until
# an operator removed it.
#
# Catches: clients that are blocked for as long as the disk is full.
name: leader-without-disk-space
about: A leader with a full disk is replaced.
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
