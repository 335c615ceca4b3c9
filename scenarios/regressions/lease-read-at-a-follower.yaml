# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. lease-read-at-a-follower.mutant reverts the fix and makes this scenario
# fail.
#
# Clients read at every node, and writes are rare. The bug: the leader answered a follower with a commit index that the
# follower learned only from the next heartbeat.
name: lease-read-at-a-follower
about: A lease read at a follower waits for no heartbeat.
duration: 4s
seeds: 1..200
cluster: {nodes: 3, election_timeout: 1s..2s, heartbeat: 200ms, check_quorum: true, reads: lease}
network: {latency: 1ms..3ms}
clients: {count: 4, rate: 10/s, reads_anywhere: true, mix: {put: 20%, get: 80%}}
timeline:
  - {at: 1s, timeout: n1}
expect:
  - always: safety
  - history: linearizable
  - {during: 3s..4s, latency: {get: "< 40ms"}, subject: raftsim}
