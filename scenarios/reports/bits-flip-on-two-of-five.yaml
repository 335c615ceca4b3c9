# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/nats-io/nats-server/issues/7549.
#
# Reported bug: single bits flipped in the logs of two of five nodes, which then crashed. Recovery skipped the corrupt
# records, and acknowledged writes were lost although three nodes had them.
#
# Catches: a changed or missing entry; a node that boots from a corrupt log without noticing.
name: bits-flip-on-two-of-five
about: Corrupt logs on a minority lose no acknowledged write.
duration: 12s
seeds: 1..200

cluster:
  nodes: 5

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - at: 4s
    disk: {rot: log}
    on: [n3, n5]
  - during: 4500ms..5500ms
    crash: [n3, n5]

expect:
  - always: safety
  - history: linearizable
  - during: 6s..12s
    commits: ">= 100"
