# Failures caused by bugs in github.com/hashicorp/raft v1.7.3. Each note names a section of docs/found.md.
- check: no-panic
  message: "<node> halted: the program exited with code 2: panic: log not found (at raft.go:1329)"
  note: A follower goes back to an older snapshot
- check: monotonic
  message: "<node> went back from term <n> to term <n>"
  note: A heartbeat races with the main loop
- check: monotonic
  message: "<node> is in term <n> with an entry of term <n> at index <n>"
  note: A deposed leader keeps replicating, or A heartbeat races with the main loop
- check: monotonic
  message: "<node> had term <n> on its disk and came back in term <n>"
  note: A heartbeat races with the main loop   # the node crashed while it wrote the lower term
- check: election-safety
  message: "<node> both lead term <n>"
  note: A heartbeat races with the main loop
- check: monotonic
  message: "<node> has an entry of term <n> at index <n> after one of term <n>"
  note: A snapshot leaves conflicting entries in the log
- check: log-matching
  message: >-
    <node> holds an entry of term <n> at index <n>, but the preceding entries differ from those seen with it earlier
  note: A snapshot leaves conflicting entries in the log
- check: log-matching
  message: "<node> hold an entry of term <n> at index <n>, but their logs differ at index <n>"
  note: A snapshot leaves conflicting entries in the log

# These three also match any other stuck follower. In `replay --log`, the known bugs show as a node with a snapshot that
# rejects the same AppendEntries again and again.
- check: progress
  message: >-
    the quorum <node> was healed but did not recover within <time>:
    <node> leads term <n> and has committed <n> of <n> entries
  note: A snapshot leaves conflicting entries in the log, or A follower rejects the entry after its snapshot
- check: replicas-identical
  message: "<node> has applied entries up to <n>, <node> up to <n>"
  note: A snapshot leaves conflicting entries in the log, or A follower rejects the entry after its snapshot
- check: progress
  message: >-
    the quorum <node> was healed but did not recover within <time>:
    <node> has <n> of the <n> entries of leader <node>, with commit index <n> and applied index <n>
  note: A snapshot leaves conflicting entries in the log, or A follower rejects the entry after its snapshot

- check: progress
  message: >-
    the quorum <node> was healed but did not recover within <time>:
    a new client got no answer: its write did not complete
  faults: [transfer]
  note: An interrupted transfer blocks the leader

# This matches any failure to elect, and a leader that keeps stepping down for a follower that is stuck on a snapshot.
# In `replay --log`, the reason for the rejected pre-votes tells the bugs apart.
- check: progress
  message: "the quorum <node> was healed but did not recover within <time>: there is no leader"
  note: Membership changes can block elections, or A candidate never forgets its leader
