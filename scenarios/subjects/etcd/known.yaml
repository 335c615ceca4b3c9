# Documented bugs of go.etcd.io/raft, for --known. Each note names a section of docs/bugs/etcd-raft.md.
# The rare stale read at a sole voter has no entry, because that would also hide stale reads in larger clusters.

# Concurrent writes can explain a stale read, in which case a later operation is blamed.
- {check: linearizability, code: wrong-read, reads: lease, note: Stale lease reads}
- {check: linearizability, code: wrong-cas, reads: lease, note: Stale lease reads}
- {check: linearizability, code: no-valid-order, reads: lease, note: Stale lease reads}

- {check: progress, code: best-log-removed, note: A removed leader blocks elections}
- {check: progress, code: best-log-learner, note: A promoted learner blocks elections}
- {check: progress, code: candidate-unknown, note: A newcomer's vote requests are ignored}
- {check: progress, code: mixed-check-quorum, note: A node without CheckQuorum never rejoins}
- {check: replicas-identical, code: mixed-check-quorum, note: A node without CheckQuorum never rejoins}
