# Documented bugs of go.etcd.io/raft, for --known. See docs/found.md.
- check: linearizability
  message: "key <value>: client <n> read <value> (at <time>), expected <value>"
  note: stale read with ReadOnlyLeaseBased; TestFuzz also verifies that it disappears without leases
- check: progress
  message: "the quorum <node> was healed but did not recover within <time>: there is no leader"
  note: a removed leader blocks elections; TestFuzz also verifies that the final state shows this
