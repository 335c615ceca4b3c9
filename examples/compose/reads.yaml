# Adds reads to the workload, so that raftsim checks linearizability:
#
#   raftsim run --compose compose.yaml --compose reads.yaml
x-raftsim:
  client:
    grpc:
      address: "{ip}:7000"
      write: {method: Put, request: {key: "{key}", value: "{value}"}}
      read: {method: Get, request: {key: "{key}"}, value: value}
    definite: [not the leader]
