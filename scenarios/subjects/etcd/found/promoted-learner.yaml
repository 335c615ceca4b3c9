# n2 and n3 learn that the promotion of n4 is committed, but n4 does not, although it has the longest log. After n1
# fails, they need its vote. It refuses, and as a learner it does not campaign either.
name: promoted-learner
about: A learner that has missed the commit of its promotion blocks every election.
duration: 5s
seeds: 1..20
subject: etcd v3.7.0
cluster: {nodes: 3, pre_vote: true}
network: {latency: 1ms}
clients: {count: 1, rate: 0/s, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 100ms, join: {nodes: n4, as: learner}}
  - {at: 500ms, join: n4}
  - {during: 500ms..530ms, hold: {from: [n2, n3], to: n1}}
  - {during: 510ms..540ms, cut: {from: n1, to: [n2, n3]}}
  - {at: 510ms, burst: 8}
  - {during: 520ms..700ms, cut: {from: n1, to: n4}}
  - {during: 535ms..700ms, cut: {from: [n2, n3], to: n1}}
  - {at: 650ms, crash: n1}
expect:
  - violates: progress
