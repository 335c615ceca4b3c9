# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. restart-during-a-snapshot.mutant reverts the fix and makes this scenario
# fail.
#
# n3 crashes early in a snapshot transfer that takes two seconds, and the leader takes another snapshot. The bug: after
# its restart, n3 received the obsolete snapshot from the first byte, and only then the latest.
name: restart-during-a-snapshot
about: A follower that restarts during a snapshot transfer receives the latest snapshot.
duration: 7s
seeds: 1..200
needs: pre_vote # a snapshot in one message holds up the heartbeats for longer than an election timeout
cluster: {nodes: 3, election_timeout: 1s..2s, heartbeat: 100ms, pre_vote: true, snapshot_chunk: 4KiB}
clients: {count: 2, rate: 0/s, keys: 20, mix: {put: 100%}, value_size: 4KiB}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 200ms..1s, crash: n3}
  - {at: 300ms, burst: 60}
  - {at: 900ms, snapshot: n1}
  - {at: 1s, network: {bandwidth: 40KiB/s, to: n3}}
  - {during: 1600ms..3s, crash: n3}
  - {at: 2s, burst: 60}
  - {at: 2800ms, snapshot: n1}
expect:
  - always: safety
  - {during: 6s..7s, lag: "< 5", subject: raftsim}
  - sometimes: [snapshot-installed]
