# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/nats-io/nats-server/issues/7549.
#
# The report: single bits flip in the logs of two of five nodes, which then crash. They read on behind the damage as if
# nothing had been there, and acknowledged writes were lost though three nodes had them all.
#
# Wrong would be: an entry that changes or goes missing; a node that boots from a damaged log and does not notice.
name: bits-flip-on-two-of-five
about: Damaged logs on a minority lose no acknowledged write.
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
