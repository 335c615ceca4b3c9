# Nothing is checked but the states of the replicas.
name: skipped-entries
duration: 2s
cluster: {max_entries: 2}
clients:
  count: 4
  rate: 50/s
timeline:
  - during: 500ms..1s
    crash: follower
expect:
  - replicas: identical
