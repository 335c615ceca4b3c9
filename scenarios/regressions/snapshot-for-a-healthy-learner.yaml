# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. snapshot-for-a-healthy-learner.mutant reverts the fix and makes this
# scenario fail.
#
# No fault is injected. The bug: a compaction discarded the entries that batching still held back from n4, so it
# received one snapshot after another.
name: snapshot-for-a-healthy-learner
about: A learner that has caught up needs no snapshot.
duration: 1s
seeds: 1..200
cluster: {nodes: 3, snapshot_every: 20}
clients: {count: 20, rate: 50/s, keys: 20, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 30ms, join: {nodes: n4, as: learner}}
expect:
  - always: safety
  - {during: 400ms..1s, snapshot_parts: 0, subject: raftsim}
