name: leader-failure
about: The leader stops and comes back.
duration: 20s
seeds: 1..200
cluster: {nodes: 5, election_timeout: 150ms..300ms, heartbeat: 50ms}
network: {latency: 1ms..10ms, loss: 1%}
clients: {count: 4, rate: 50/s, keys: 8, mix: {get: 60%, put: 30%, cas: 10%}}
timeline:
  - during: 2s..4s
    crash: leader
  - at: 6s
    pause: leader
  - when: {commits: 500, terms: "> 2"}
    crash: n3
  - at: 12s
    restart: [n3]
expect:
  - always: [election-safety, log-matching]
  - history: linearizable
  - during: 2.5s..4s
    commits: ">= 1"
  - by: 8s
    members: [n5, n4, n3, n2, n1]
  - by: end
    replicas: identical
  - sometimes: [leader-crashed, restart-catches-up]
