# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. messages-that-overtake-each-other.mutant reverts the fix and makes this
# scenario fail.
#
# n2 catches up through many small messages, most of them reordered. The bug: the leader resent a full window for
# every rejection, producing millions of messages within milliseconds.
name: messages-that-overtake-each-other
about: Reordered appends cause no message storm.
duration: 2s
seeds: 1..200
cluster:
  nodes: 3
  max_append_bytes: 64B
  max_entries: 2
network:
  latency: 20us..200us
clients:
  count: 6
  rate: 100/s
timeline:
  - during: 100ms..1500ms
    crash: n2
  - during: 1490ms..1560ms
    network: {reorder: 90%}
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
