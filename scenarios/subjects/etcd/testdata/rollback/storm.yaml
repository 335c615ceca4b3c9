# After a disk rollback, a follower and its leader repeat the same exchange forever. The follower loses entries that it
# has acknowledged. They are not committed, so no heartbeat makes it panic first.
name: storm
duration: 3s
seeds: 1
cluster: {nodes: 5, election_timeout: 300ms..600ms, heartbeat: 100ms, check_quorum: false}
network: {latency: 20µs..200µs, duplicate: 20%}
clients: {count: 1, rate: 0/s, mix: {put: 100%}, timeout: 100ms}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 200ms, burst: 1}
  - {at: 500ms, crash: [n3, n4, n5]}
  - {during: 600ms..1s, disk: {end: as-begun}, on: n2}
  - {at: 700ms, burst: 3}
  - {at: 1100ms, burst: 3}
expect:
  - always: safety
