# NATS 2.9.10 counts a vote from an earlier term: n1 wins at 89s, while its own requests are still held.
# Shrunk from a fuzz run; about one seed in six fails.
name: diverging-replicas
duration: 3m49.119s
seeds: 1..20
cluster:
  nodes: 3
  election_timeout: 4s..9s
  heartbeat: 1.333333333s
network:
  latency: 1ms..10ms
clients:
  count: 2
  rate: 0.188/s
  keys: 8
  mix: {get: 80%, put: 20%, append: 0%, cas: 0%, delete: 0%}
  timeout: 10.6s
  reads_anywhere: true
  probe_stale: true
timeline:
  - at: 45.485978001s
    burst: 3
  - during: 52.69589439s..1m7.78197339s
    partition: [n3, [n1, n2]]
  - during: 1m9.716416628s..1m29.277073628s
    hold: {from: [n1, n2, n3], to: n1}
  - during: 1m13.944491628s..1m30.318576628s
    hold: {from: n1, to: [n2, n3]}
  - during: 1m33.732026048s..1m51.957931048s
    hold: {from: n3, to: [n1, n2]}
expect:
  - history: linearizable
