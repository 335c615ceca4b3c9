name: time
duration: 3s
seeds: 1..3
cluster: {nodes: 3, pre_vote: true, check_quorum: true, reads: index}
clients: {count: 2, rate: 30/s}
timeline:
  - {during: 500ms..1s, pause: leader}
  - {during: 1s..2s, clock: {drift: 10%}, on: follower}
  - {during: 1500ms..2s, timeouts: {election: 60ms..90ms}}
  - {during: 2s..2500ms, timers: {late: 0ms..20ms}}
  - {at: 2600ms, timeout: followers}
expect:
  - liveness: core
