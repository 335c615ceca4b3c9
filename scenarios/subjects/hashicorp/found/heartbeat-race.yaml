# n2 is still writing one term to its slow disk when it handles a message of the next.
name: heartbeat-race
about: A heartbeat races with the main loop, and a node's term decreases.
duration: 260ms
seeds: 34000484
subject: hashicorp
network: {latency: 1ms}
timeline:
  - {during: 50ms..200ms, disk: {sync: 0s..200ms}, on: n2}
  - {at: 60ms, transfer: n3}
  - {during: 100ms..110ms, crash: n2}
expect:
  - violates: monotonic
