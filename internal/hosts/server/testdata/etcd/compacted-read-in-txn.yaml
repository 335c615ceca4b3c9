# etcd 3.4.23, issue 18667. A transaction reads a compacted revision and writes. The member that received it rejects it,
# and the others, which skip its reads, apply it.
name: compacted-read-in-txn
duration: 6s
cluster: {nodes: 3, election_timeout: 500ms..1s}
network: {latency: 1ms}
clients: {count: 0, api: [transactions, past-reads, bursts, eager-compaction]}
