# The disk of a deposed leader is full when it has to write the new term.
name: log-cut-in-place
duration: 200ms
cluster:
  nodes: 3
  election_timeout: 22s
  heartbeat: 50ms
  pre_vote: true
network: {latency: 20ms}
timeline:
  - at: 0s
    timeout: n3
  - during: 50ms..130ms
    pause: n3
  - at: 80ms
    timeout: n1
  - during: 150ms..200ms
    disk: full
    on: n3
expect:
  - always: safety
