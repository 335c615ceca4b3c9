# A learner catches up, loses its disk and returns. The leader must forget how far the earlier incarnation had come.
name: learner-starts-where-another-stopped
duration: 2s
cluster: {nodes: 3, election_timeout: 2s..4s, heartbeat: 20ms}
network: {latency: 1ms}
clients: {count: 1, rate: 20/s, mix: {put: 100%}}
timeline:
  - {at: 10ms, timeout: n1}
  - {at: 100ms, join: {nodes: n4, as: learner}}
  - {at: 600ms, wipe: n4}
  - {at: 600ms, join: {nodes: n4, as: learner}}
expect:
  - replicas: identical
