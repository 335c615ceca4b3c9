# Clients read at a follower. The answers of its leader wait while it crashes, and reach it when it asks for other reads.
name: names-of-reads-repeat
duration: 150ms
cluster:
  nodes: 3
  election_timeout: 10s
  heartbeat: 50ms
  reads: index
network: {latency: 20us}
clients:
  count: 1
  rate: 0/s
  keys: 1
  mix: {get: 50%, put: 50%}
  timeout: 500ms
  reads_anywhere: true
timeline:
  - at: 0s
    timeout: n2
  - during: 20ms..150ms
    hold: {from: all, to: n1, messages: [ReadIndexReply]}
  - at: 30ms
    burst: {requests: 16, within: 100ms}
  - during: 80ms..100ms
    crash: n1
expect:
  - always: safety
