# An isolated leader appends entries that never commit. The others move on and compact their logs, so the old leader
# later receives a snapshot, and keeps its conflicting entries.
name: conflicting-entries
about: A follower keeps entries that conflict with the snapshot it installs.
duration: 4s
seeds: 1,4,5
subject: hashicorp
cluster: {nodes: 3, pre_vote: true, snapshot_keep: 0}
network: {latency: 5ms}
clients: {rate: 0/s, mix: {put: 100%}}
timeline:
  - {during: 1s..2.6s, partition: [[leader], rest]}
  - {during: 1s..2s, cut: {from: clients, to: followers}}
  - {at: 1s, burst: 30}
  - {at: 2.2s, burst: 2}
  - {at: 2.5s, snapshot: all}
expect:
  - violates: log-matching
