# etcd 3.4.23, issue 15247. A leader that was stuck revokes leases that its successor has renewed in the meantime.
name: stuck-leader-revokes
duration: 8s
cluster: {nodes: 3, election_timeout: 500ms..1s}
network: {latency: 1ms}
clients: {count: 0, api: [keep-alives]}
timeline:
  - {during: 2s..2500ms, disk: {sync: 4s}, on: leader}
