name: log-inconsistency
about: A leader is cut off with entries that reached no majority, over several terms.
duration: 30s
seeds: 3, 9, 20..29
cluster: {nodes: 5}
clients: {count: 8, rate: 100/s}
timeline:
  - repeat: 3
    timeline:
      - during: 2s..4s
        partition: [[leader, follower], rest]
      - during: 5s..6s
        cut: {from: leader, to: followers}
      - repeat: 2
        every: 500ms
        timeline:
          - at: 6s
            crash: [leader]
          - at: 6.25s
            restart: all
  - during: 28s..29s
    partition: [majority, minority]
  - at: 29s
    cut: {from: [n1, n2], to: rest}
  - at: 30s
    heal: all
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - sometimes: [logs-diverge, conflict-truncated]
