# A node that is to replace the only voter is removed before it has caught up. That must cancel the swap.
name: swap-without-end
duration: 560ms
cluster:
  nodes: 1
  election_timeout: 150ms..300ms
  heartbeat: 50ms
network: {latency: 5ms}
timeline:
  - at: 500ms
    join: {nodes: n2, instead_of: n1}
  - at: 550ms
    remove: n2
expect:
  - always: safety
