name: repeat
about: A short run with a partition and a power failure, for checking that a server's runs repeat.
duration: 8s
cluster: {nodes: 3, election_timeout: 500ms..1s, heartbeat: 100ms}
network: {latency: 1ms..10ms, loss: 1%}
clients: {count: 2, rate: 3/s, keys: 2}
timeline:
  - {during: 2s..4s, partition: [[leader], rest]}
  - {during: 5s..5500ms, crash: all}
expect:
  - history: linearizable
