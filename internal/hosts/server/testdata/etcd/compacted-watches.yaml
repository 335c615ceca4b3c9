# etcd 3.4.23, issues 17529 and 18089. A watch on a full stream skips compacted events instead of being canceled, and a
# watch that starts at the compaction revision misses a deletion at that revision.
name: compacted-watches
duration: 5s
cluster: {nodes: 3, election_timeout: 500ms..1s}
network: {latency: 1ms}
clients: {count: 0, api: [past-watches, slow-watches, eager-compaction]}
