# The client's last append is refused, and a follower learns of that only from a snapshot.
name: refusal-forgotten
duration: 3s
cluster: {nodes: 3, max_appended: 10B}
network: {latency: 5ms}
clients: {count: 1, rate: 0/s, keys: 1, mix: {append: 100%}}
timeline:
  - {during: 900ms..2s, crash: follower}
  - {at: 1s, burst: 10}
  - {at: 1800ms, snapshot: leader}
expect:
  - replicas: identical
