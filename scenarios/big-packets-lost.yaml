# Demonstrates `above`. The leader's links drop every packet over 1400 bytes, like a tunnel with the wrong MTU.
# Entries are lost but vote requests arrive, so the cluster elects a leader with healthy links.
#
# Catches: a leader that suppresses elections but never commits again.
name: big-packets-lost
about: The leader's links drop packets over 1400 bytes; another node takes over.
duration: 20s
seeds: 1..200

cluster:
  nodes: 3

clients:
  count: 4
  rate: 10/s
  keys: 4
  value_size: 4KiB

timeline:
  - during: 5s..15s
    network: {loss: 100%, above: 1400B}
    on: leader

expect:
  - always: safety
  - history: linearizable
  - during: 8s..15s
    commits: ">= 20"
    subject: raftsim           # other Rafts send empty heartbeats, which fit in small packets
  - by: end
    replicas: identical
  - sometimes: [term-changes]
    subject: raftsim
