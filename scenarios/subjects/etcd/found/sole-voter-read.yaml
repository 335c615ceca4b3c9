# A sole voter acknowledges a write and crashes before its commit index is durable. Once re-elected, it answers
# ReadIndex with the old commit index, without waiting for the first entry of its new term.
name: sole-voter-read
about: A restarted single-node cluster serves a stale read with ReadOnlySafe.
duration: 1.06s
seeds: 2003442
subject: etcd-async v3.7.0
cluster:
  nodes: 1
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  reads: index
network:
  latency: 6ms
clients:
  count: 6
  rate: 10/s
  keys: 1
  mix: {get: 50%, put: 50%}
  timeout: 200ms
timeline:
  - at: 70ms
    timeout: n1
  - during: 110ms..500ms
    crash: n1
  - at: 749ms
    timeout: n1
expect:
  - violates: linearizability
