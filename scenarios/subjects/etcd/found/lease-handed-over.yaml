# The leader n5 hands leadership over to n3, and hears from nobody after that. n3 is elected at once, since a vote that the leader has asked for need not
# wait for its lease to end. n5 goes by the lease all the same, and answers a read.
name: lease-handed-over
about: After a leadership transfer, the old leader serves a stale lease read.
duration: 300ms
seeds: 1
subject: etcd v3.7.0
cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  check_quorum: true
  reads: lease
  lease: 200ms
network:
  latency: 3ms
clients:
  count: 1
  rate: 0/s
  keys: 1
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 500ms
timeline:
  - at: 200ms
    transfer: n3
  - at: 200ms
    cut: {from: [n1, n2, n3, n4], to: n5}
  - at: 220ms
    burst: {requests: 16, within: 80ms}
expect:
  - violates: linearizability
