# Failures caused by bugs in github.com/hashicorp/raft v1.7.3. Each note names a section of docs/bugs/hashicorp-raft.md.
- check: no-panic
  code: halt
  reason: "the program exited with code 2: panic: log not found (at raft.go:1329)"
  note: A follower goes back to an older snapshot

- check: monotonic
  code: entry-terms-decrease
  note: A snapshot leaves conflicting entries in the log
- check: log-matching
  code: prefix-changed
  note: A snapshot leaves conflicting entries in the log
- check: log-matching
  code: prefixes-differ
  note: A snapshot leaves conflicting entries in the log
- check: progress
  code: follower-stuck-at-snapshot
  note: A snapshot leaves conflicting entries in the log
- check: replicas-identical
  code: follower-stuck-at-snapshot
  note: A snapshot leaves conflicting entries in the log

- check: progress
  code: follower-stuck-past-snapshot
  note: A follower rejects the entry after its snapshot
- check: replicas-identical
  code: follower-stuck-past-snapshot
  note: A follower rejects the entry after its snapshot

- check: monotonic
  code: term-decreased
  note: A heartbeat races with the main loop
- check: monotonic
  code: term-decreased-in-restart
  note: A heartbeat races with the main loop
- check: election-safety
  code: two-leaders
  note: A heartbeat races with the main loop

- check: progress
  code: write-rejected
  faults: [transfer]
  note: An interrupted transfer blocks the leader

- check: monotonic
  code: entry-from-later-term
  note: A deposed leader keeps replicating

- check: progress
  code: stale-leader
  note: A candidate never forgets its leader

- check: progress
  code: best-log-removed
  note: Membership changes can block elections
- check: progress
  code: best-log-learner
  note: Membership changes can block elections
- check: progress
  code: candidate-unknown
  note: Membership changes can block elections
