# etcd does not sync the certificate and key that it generates. After a power failure they are incomplete, and the
# member never starts again. Run it with --server 'etcd --peer-auto-tls'.
name: unsynced-certificate
duration: 4s
cluster: {nodes: 3, election_timeout: 500ms..1s}
clients: {count: 1, rate: 2/s, api: none}
timeline:
  - {at: 2s, disk: {unsynced: torn}, on: n1}
  - {during: 2s..2100ms, crash: n1}
expect: [{always: safety}]
