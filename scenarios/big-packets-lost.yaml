# Shows: `above`. The way to and from the leader swallows every packet of more than 1400 bytes, as a tunnel with a wrong MTU does, and lets small ones
# pass. Entries do not arrive any more, whoever asks for votes is heard, and the cluster goes on under a leader whose lines are whole.
#
# Wrong would be: a leader that keeps its followers quiet and never commits again.
name: big-packets-lost
about: Packets of more than 1400 bytes to and from the leader are lost; another node leads and the cluster goes on.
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
    subject: raftsim           # others send heartbeats without entries, which small packets have room for
  - by: end
    replicas: identical
  - sometimes: [term-changes]
    subject: raftsim
