# etcd 3.4.23, issue 15220. A member answers a progress request at once, ahead of the events of a watch that is behind.
name: early-progress
duration: 3s
cluster: {nodes: 3, election_timeout: 500ms..1s}
network: {latency: 1ms}
clients: {count: 0, api: [past-watches, progress]}
