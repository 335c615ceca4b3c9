# The leader n5 is cut off, and has heard from a majority a moment ago. n1 and n2 crash, are back at once, and have forgotten that they heard from n5. So
# they vote for n3 while the lease of n5 lasts, and n5 answers a read.
name: lease-over-restarts
about: Restarted followers elect a new leader during the old leader's lease; the old leader serves a stale read.
duration: 1110ms
seeds: 1
subject: etcd v3.7.0
cluster:
  nodes: 5
  election_timeout: 300ms..400ms
  heartbeat: 40ms
  check_quorum: true
  reads: lease
  lease: 300ms
network:
  latency: 3ms
clients:
  count: 1
  rate: 0/s
  keys: 1
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 200ms
timeline:
  - at: 500ms
    partition: [n5, [n1, n2, n3, n4]]
  - during: 510ms..520ms
    crash: [n1, n2]
  - at: 515ms
    burst: 1
  - at: 600ms
    timeout: n3
  - at: 730ms
    burst: 1
  - at: 740ms
    burst: 1
expect:
  - violates: linearizability
