# The bugs of etcd 3.4.23 that raftsim finds, for --known. docs/bugs/etcd.md describes them.
- {check: api, code: progress-too-early}                 # issue 15220
- {check: api, code: progress-goes-back}                 # issue 15220
- {check: api, code: lease-expires-early}                # issue 15247
- {check: api, code: watch-repeats-event}                # issue 15271
- {check: api, code: watch-canceled-needlessly}          # issue 15271
- {check: api, code: watch-skips-compacted-events}       # issue 17529
- {check: api, code: revisions-diverge}                  # issue 17780
- {check: api, code: watch-misses-event-at-compaction}   # issue 18089
- {check: api, code: rejected-write-applied}             # issue 18667
- {check: api, code: watch-before-start}                 # issue 20221
- {check: api, code: progress-before-start}              # issue 20221
- {check: api, code: lease-wrong-ttl}                    # pull request 17705
- {check: api, code: applied-index-behind}               # also in 3.7.4
- {check: api, code: watch-wrong-previous}               # a new watch's first events lack prev_kv
# Issues 17780 and 18667 also leave the members with different data.
- {check: replicas-identical, code: different-digest}
# Issue 18810. A failed defragmentation leaves the backend without its transaction.
- check: no-panic
  code: halt
  reason: "etcd exited with code 2: panic: runtime error: invalid memory address or nil pointer dereference"
  site: "bbolt.(*Tx).Bucket from backend.(*batchTx).unsafePut"
  faults: [disk]
- check: no-panic
  code: halt
  reason: "etcd exited with code 2: panic: runtime error: invalid memory address or nil pointer dereference"
  site: "bbolt.(*Tx).Bucket from backend.(*readTx).UnsafeRange"
  faults: [disk]
# Issue 22340. A power failure undoes the rename of a received snapshot.
- check: no-panic
  code: halt
  reason: >-
    etcd exited with code 2: panic: recovering backend from snapshot error: failed to find database snapshot file
    (snap: snapshot file doesn't exist)
  site: "etcdserver.NewServer from embed.StartEtcd"
  faults: [crash]
# An error in the snapshot directory at boot goes to a nil logger.
- check: no-panic
  code: halt
  reason: "etcd exited with code 2: panic: runtime error: invalid memory address or nil pointer dereference"
  site: "etcdserver.NewServer from embed.StartEtcd"
  faults: [disk]
