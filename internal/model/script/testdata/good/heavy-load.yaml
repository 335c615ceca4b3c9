name: heavy-load
about: Bursts of client writes while leaders crash.
duration: 15s
cluster: {nodes: 3}
clients:
  count: 16
  rate: 0/s
  keys: 4
  mix: {put: 70%, append: 10%, get: 10%, cas: 5%, delete: 5%}
  timeout: 250ms
timeline:
  - repeat: 4
    every: 2s
    timeline:
      - at: 2s
        burst: {requests: 500, within: 500ms}
      - during: 2.2s..3s
        crash: leader
  - when: {commits: ">= 1000"}
    burst: 100
  - when: {rpcs: 10000, bytes: "> 1000000"}
    timeout: [n1, n2, n3]
  - at: 0s
    pause: candidate
  - during: 11s..12s
    pause: minority
expect:
  - history: linearizable
  - by: end
    replicas: identical
  - rpcs: "<= 1000000"
    bytes: "!= 0"
    elections: "> 1"
