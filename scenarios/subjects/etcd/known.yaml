# Documented bugs of go.etcd.io/raft, for --known. See docs/found.md.
# The rare stale read at a sole voter has no entry, because that would also hide stale reads in larger clusters.
- check: linearizability
  message: "key <value>: client <n> read <value> (at <time>), expected <value>"
  reads: lease
  note: stale read with ReadOnlyLeaseBased; TestFuzz also verifies that it disappears without leases
- check: linearizability
  message: "key <value>: client <n>'s cas from <value> to <value> succeeded (at <time>), but the value was <value>"
  reads: lease
  note: the same, when concurrent writes could explain the stale read but not a later operation
- check: linearizability
  message: >-
    key <value>: client <n>'s cas from <value> to <value> failed and returned <value> (at <time>),
    but the value was <value>
  reads: lease
  note: the same
- check: linearizability
  message: "key <value>: client <n> read <value> (at <time>), which no order of the operations allows"
  reads: lease
  note: the same
- check: progress
  message: "the quorum <node> was healed but did not recover within <time>: there is no leader"
  faults: [remove]
  note: a removed leader blocks elections; TestFuzz also verifies that the final state shows this
- check: progress
  message: "the quorum <node> was healed but did not recover within <time>: there is no leader"
  faults: [join]
  note: the same when a joining node replaces the leader, or a promoted learner or an ignored newcomer blocks elections
