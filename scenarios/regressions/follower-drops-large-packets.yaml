# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. follower-drops-large-packets.mutant reverts the fix and makes this scenario
# fail.
#
# The links of n3 drop every packet over 1400 bytes, and the other two nodes commit. The bug: after three lost probes,
# the probe replaced the heartbeats, so n3 heard nothing and caused one election after another.
name: follower-drops-large-packets
about: A follower with a wrong MTU causes no election.
duration: 3s
seeds: 1..200
cluster: {nodes: 3, max_inflight: 1} # a full window lets the heartbeats start the probe at once
clients: {count: 2, rate: 10/s, keys: 4, mix: {put: 100%}, value_size: 12KiB}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 500ms..2500ms, network: {loss: 100%, above: 1400B}, on: n3}
expect:
  - always: safety
  - {during: 500ms..2500ms, elections: 0, subject: raftsim}
  - replicas: identical
