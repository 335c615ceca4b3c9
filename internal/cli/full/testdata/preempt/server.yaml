name: server
duration: 3s
seeds: 1..80
cluster: {nodes: 1}
clients: {count: 3, rate: 50/s, keys: 1, mix: {get: 50%, put: 50%}}
expect:
  - history: linearizable
