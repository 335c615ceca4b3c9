# The leader n1 commits its own removal and steps down, but n2 never hears of the commit and still needs n1's vote. n1
# has the longer log and refuses, and as a non-member it does not campaign. Both nodes are up and connected.
name: removed-leader
about: A removed leader with the longest log blocks every election.
duration: 1s
seeds: 1..20
subject: etcd v3.7.0
cluster:
  nodes: 2
network:
  latency: 5ms
clients:
  count: 1
  rate: 0/s
  mix: {put: 100%}
timeline:
  - at: 0s
    timeout: n1
  - at: 500ms
    remove: n1
  - during: 500ms..560ms
    hold: {from: n2, to: n1}
  - during: 510ms..700ms
    cut: {from: n1, to: n2}
  - at: 510ms
    burst: 8
expect:
  - violates: progress
