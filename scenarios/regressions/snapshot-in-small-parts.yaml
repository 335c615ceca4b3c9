# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. snapshot-in-small-parts.mutant reverts the fix and makes this scenario
# fail.
#
# n3 receives a snapshot in many chunks, and its replies are reordered. The bug: the leader treated each late reply as
# a restart of the transfer and resent every chunk, causing a message storm.
name: snapshot-in-small-parts
about: Reordered snapshot replies cause no message storm.
duration: 3s
seeds: 1..200
cluster:
  nodes: 3
  snapshot_every: 20
  snapshot_chunk: 64B
network:
  latency: 1ms..30ms
  reorder: 20%
clients:
  count: 2
  rate: 20/s
  mix: {put: 100%}
  value_size: 600B
timeline:
  - during: 500ms..2s
    crash: n3
expect:
  - always: safety
  - rpcs: "< 7000"
