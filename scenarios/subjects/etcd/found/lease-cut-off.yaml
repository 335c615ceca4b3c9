# The leader n3 is partitioned, and the others elect n2 after one election timeout. n3 checks its quorum only once per
# election timeout, so it takes up to two to notice, and it serves reads until then.
name: lease-cut-off
about: A partitioned leader serves a stale lease read after a new leader has acknowledged a write.
duration: 1s
seeds: 50
subject: etcd v3.7.0
cluster:
  nodes: 3
  election_timeout: 300ms..400ms
  heartbeat: 40ms
  check_quorum: true
  reads: lease
  lease: 300ms
network:
  latency: 1ms
clients:
  count: 2
  rate: 40/s
  keys: 1
  mix: {get: 85%, put: 15%, append: 0%, cas: 0%, delete: 0%}
  timeout: 200ms
timeline:
  - at: 500ms
    partition: [n3, [n1, n2]]
expect:
  - violates: linearizability
