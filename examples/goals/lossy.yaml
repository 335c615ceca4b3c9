name: lossy
about: A loss of 2% causes no election.
start: ready
duration: 20s
seeds: 1..50
cluster: {nodes: 5, election_timeout: 250ms..500ms, heartbeat: 50ms, pre_vote: true, check_quorum: true}
network:
  latency: 300us..1ms
  regions: {east: [n1, n2, c1], west: [n3, n4, c2], eu: [n5, c3]}
  links:
    - {between: [east, west], latency: 32ms..36ms, tail: {share: 0.2%, delay: 200ms..400ms}}
    - {between: [east, eu], latency: 38ms..42ms}
    - {between: [west, eu], latency: 68ms..72ms}
clients: {count: 3, rate: 4/s, timeout: 1s}
timeline:
  - {during: 0s..20s, network: {loss: 2%}}
expect:
  - {elections: 0}
