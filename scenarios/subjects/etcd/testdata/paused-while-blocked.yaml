# n3 is paused during a write, and its timeouts change twice. A blocking host once applied the changes in the wrong
# order, so n3 kept the short timeouts and deposed the leader.
name: paused-while-blocked
duration: 3s
seeds: 1..3
cluster: {nodes: 3}
network: {latency: 1ms}
clients: {count: 1, rate: 20/s, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 500ms..800ms, disk: {sync: 300ms}, on: n3}
  - {during: 700ms..1500ms, pause: n3}
  - {during: 710ms..1400ms, timeouts: {election: 5ms..20ms}, on: n3}
expect:
  - {elections: "<= 1"}
