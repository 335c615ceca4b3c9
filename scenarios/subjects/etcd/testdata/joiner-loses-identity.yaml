# n2 loses its identity in a crash before its first sync, so the host must remove the old one to complete the join.
name: joiner-loses-identity
duration: 320ms
seeds: 30000191
cluster:
  nodes: 1
  election_timeout: 100ms..200ms
  heartbeat: 10ms
network:
  latency: 5ms
timeline:
  - at: 0s
    disk: {sync: 1ms..60ms}
    on: all
  - at: 200ms
    join: n2
  - during: 230ms..240ms
    crash: n2
