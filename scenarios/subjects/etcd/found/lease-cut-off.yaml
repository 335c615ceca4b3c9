# The leader n3 is cut off. The others elect n1 once an election timeout has passed without a heartbeat. n3 looks only once in an election timeout
# whether it has heard from a majority since the last look, so it notices up to two election timeouts after the cut, and answers reads until then.
name: lease-cut-off
about: A leader that reads by lease is cut off, and answers a read after another was elected and has answered a write.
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
