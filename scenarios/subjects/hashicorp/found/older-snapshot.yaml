# The leader misses a follower's acknowledgements while the follower compacts its log. The leader then sends its own,
# older snapshot, and the follower goes back to it. At the next commit the follower needs entries that are gone.
name: older-snapshot
about: A follower installs a snapshot that is older than its state, and panics at the next commit.
duration: 5s
seeds: 1,2,5
subject: hashicorp
cluster: {nodes: 3, pre_vote: true, snapshot_keep: 0}
network: {latency: 5ms}
clients: {rate: 0/s, mix: {put: 100%}}
timeline:
  - {during: 0s..800ms, cut: {from: [n2, n3], to: all, messages: [RequestPreVote]}}   # n1 leads
  - {at: 1s, burst: 3}
  - {at: 1.2s, snapshot: n1}
  - {during: 1.3s..2.5s, cut: {from: n3, to: n1}}
  - {at: 1.4s, burst: 3}
  - {at: 2s, snapshot: n3}
  - {at: 3.2s, crash: n1}
expect:
  - violates: no-panic
