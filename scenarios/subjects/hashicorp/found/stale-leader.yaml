# n2 times out while a snapshot from n1 is in flight. It installs the snapshot as a candidate, and records n1 as its
# leader. n1 has crashed by then, but n2 never forgets it, and rejects every pre-vote of n3.
name: stale-leader
about: A candidate keeps a crashed leader forever, so a majority elects no leader.
duration: 8s
seeds: 1..3
subject: hashicorp
cluster: {nodes: 3, pre_vote: true, snapshot_keep: 0}
network: {latency: 5ms}
clients: {rate: 0/s, mix: {put: 100%}}
timeline:
  - {during: 0s..800ms, cut: {from: [n2, n3], to: all, messages: [RequestPreVote]}}   # n1 leads
  - {during: 1s..1.5s, crash: n2}
  - {at: 1.1s, burst: 3}
  - {at: 1.3s, snapshot: n1}
  - {at: 1.4s, burst: 3}
  - {during: 1.5s..3.2s, hold: {from: n1, to: n2, messages: [InstallSnapshot]}}
  - {during: 2.5s..3.3s, cut: {from: n3, to: n2}}
  - {at: 2.5s, crash: n1}
expect:
  - violates: progress
