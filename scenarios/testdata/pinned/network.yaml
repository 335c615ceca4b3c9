name: network
duration: 3s
seeds: 1..3
cluster: {nodes: 5}
network: {latency: 1ms..10ms, loss: 2%, duplicate: 1%, reorder: 1%}
clients: {count: 2, rate: 30/s}
timeline:
  - {during: 500ms..1s, partition: [[leader], rest]}
  - {during: 1200ms..1500ms, cut: {from: leader, to: follower}}
  - {during: 1600ms..1800ms, hold: {from: random(2), to: rest}}
  - {during: 2s..2500ms, network: {latency: 20ms..40ms}}
  - {at: 2600ms, burst: 20}
