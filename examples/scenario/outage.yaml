name: outage
duration: 8s
cluster: {nodes: 3, election_timeout: 150ms..300ms, heartbeat: 50ms}
network: {latency: 5ms..15ms}
clients: {count: 2, rate: 20/s}
timeline:
  - {during: 1s..3s, partition: [[leader], rest]}        # cut the leader off
  - {during: 4s..5s, timeouts: {election: 5ms..20ms}}    # rapid timeouts
  - {at: 4500ms, join: n4}                               # a late joiner
expect:
  - {by: 1900ms, leader: elected}
  - {during: 4s..5s, terms: ">= 10"}
  - {during: 6500ms..8s, elections: 0}
  - {by: end, members: [n1, n2, n3, n4], replicas: identical}
