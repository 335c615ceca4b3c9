# A read request of n2 is delayed while n2 is wiped, rejoins and becomes the leader. n1 then forwards the request to the
# new n2, which replies to the old one.
name: reply-to-earlier-incarnation
duration: 580ms
seeds: 2
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  reads: index
network:
  latency: 5ms
clients:
  count: 1
  rate: 0/s
  keys: 1
  mix: {get: 100%, put: 0%, append: 0%, cas: 0%, delete: 0%}
  timeout: 500ms
timeline:
  - during: 0s..500ms
    hold: {from: n2, to: n1, messages: [ReadIndex]}
  - at: 100ms
    burst: 4
  - at: 250ms
    wipe: n2
  - at: 300ms
    join: n2
  - at: 450ms
    transfer: n2
expect:
  - history: linearizable
