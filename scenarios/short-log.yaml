# yaml-language-server: $schema=schema.json
#
# n3 misses about 140 entries, and returns under a new leader that does not know where its log ends. A round trip takes
# 40 ms, so backing up by one entry per rejection takes seconds (Raft paper §5.3).
#
# Catches: a rejection whose hint does not lead to the end of the follower's log.
name: short-log
about: A new leader finds the end of a follower's short log in a few round trips.
duration: 5s
seeds: 1..200
cluster: {nodes: 3, election_timeout: 1s..2s, heartbeat: 100ms}
network: {latency: 20ms}
clients: {count: 4, rate: 40/s, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 200ms..3100ms, crash: n3}
  - {at: 3s, crash: n1}
  - {at: 3200ms, timeout: n2}
expect:
  - always: safety
  - by: 4s
    lag: "< 20"
    on: n3
