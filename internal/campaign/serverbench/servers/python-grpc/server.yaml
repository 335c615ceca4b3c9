name: python-grpc
command: [/usr/bin/python3, node.py, "{id}", "{ip}:7000", "{others}", "{election_ms}", "{heartbeat_ms}"]
peer: "{ip}:7000"
client:
  definite: [FAILED_PRECONDITION]
  grpc:
    address: "{ip}:7000"
    write: {method: Access, request: {key: "{key}", value: "{value}"}}
    read: {method: Access, request: {key: "{key}"}, value: value}
