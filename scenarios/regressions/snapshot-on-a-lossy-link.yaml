# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. snapshot-on-a-lossy-link.mutant reverts the fix and makes this scenario
# fail.
#
# n4 needs a snapshot of about 200 chunks, and its link loses one message in twenty. The bug: after each loss the
# leader queued the rest of the snapshot again, so every lost chunk wasted all that followed it.
name: snapshot-on-a-lossy-link
about: After the first, a lost snapshot chunk wastes only a few others.
duration: 10s
seeds: 1..200
cluster: {nodes: 3, election_timeout: 3s..6s, heartbeat: 50ms, pre_vote: true, snapshot_chunk: 2KiB}
network: {latency: 1ms..3ms}
clients: {count: 2, rate: 0/s, keys: 1000, mix: {put: 100%}, value_size: 4KiB}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 200ms, burst: 100}
  - {at: 900ms, snapshot: n1}
  - {at: 1s, network: {bandwidth: 128KiB/s, loss: 5%, to: n4}}
  - {at: 1s, join: n4}
expect:
  - always: safety
  - {by: 10s, members: [n1, n2, n3, n4], subject: raftsim}
  - sometimes: [snapshot-installed]
