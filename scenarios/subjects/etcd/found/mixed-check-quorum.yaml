# n3 campaigns while it is cut off, so its term runs ahead. Afterwards n1 and n2 ignore its vote requests because of
# CheckQuorum. n3 lacks that option, and so ignores their heartbeats without a reply.
name: mixed-check-quorum
about: A node without CheckQuorum never rejoins a cluster that has it.
duration: 3s
seeds: 1..20
subject: etcd v3.7.0
cluster: {nodes: 3, check_quorum: true}
network: {latency: 1ms}
clients: {count: 2, timeout: 100ms}
timeline:
  - {at: 0s, configure: {check_quorum: false}, on: n3}
  - {at: 0s, timeout: n1}
  - {during: 500ms..2s, partition: [[n3], rest]}
expect:
  - replicas: identical
  - violates: replicas-identical/mixed-check-quorum
