name: known-failure
duration: 1h
cluster: {nodes: 1}
expect:
  violates: linearizability
