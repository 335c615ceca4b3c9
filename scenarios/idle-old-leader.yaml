# yaml-language-server: $schema=./schema.json
#
# The leader is partitioned away while no client can reach it, so it has no uncommitted write. Clients then return and
# read from it, after the majority has accepted newer writes.
#
# Catches: a leader that serves reads locally whenever its whole log is committed.
name: idle-old-leader
about: An isolated leader without pending writes must not serve reads.

duration: 4s
seeds: 1..200
cluster: {nodes: 3, reads: index}
clients: {count: 3, rate: 5/s, keys: 1, mix: {get: 60%, put: 40%}, timeout: 200ms, reads_anywhere: true}

timeline:
  - during: 1s..2500ms
    cut: {from: clients, to: leader}
  - during: 1100ms..4s
    partition: [[leader], rest]

expect:
  - always: safety
  - history: linearizable
