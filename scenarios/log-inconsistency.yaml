# yaml-language-server: $schema=./schema.json
#
# Shows: Figure 7 of the Raft paper, made anew. A leader is cut off from the others, not from its
# clients: it goes on taking writes that reach no majority. The others elect a leader of a later
# term, which commits, and is cut off in its turn; so is the third. Then
# five logs end in entries of several terms, some too short, some too long, some both. When the
# network heals, one leader brings all of them into line. Everything happens a second time, with crashes
# in between, so that logs are also read back from disk while they disagree.
#
# Wrong would be: an entry that was committed and is overwritten; entries of an old term counted as
# committed because they are on a majority (§5.4.2, Figure 8); a leader elected without all that was
# committed; a follower that keeps an entry its leader does not have; a client told that its
# write took effect when it was thrown away.
name: log-inconsistency
about: >
  Leaders are cut off with entries that reached no majority, over several terms, until logs diverge
  as in Figure 7 of the paper. The new leader brings all logs into line; nothing committed is lost.

duration: 14s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..10ms
  loss: 1%

clients:
  count: 8                     # several stay with the leader that is cut off, and do not notice
  rate: 25/s
  keys: 8
  mix: {get: 20%, put: 50%, append: 20%, cas: 10%}
  timeout: 300ms

timeline:
  # Three leaders, one after the other, each alone with its clients.
  - during: 1500ms..5s
    partition: [[leader], rest]
  - during: 2500ms..5s
    partition: [[leader], rest]
  - during: 3500ms..5s         # three of five are alone now: nobody can commit
    partition: [[leader], rest]

  # Two leaders, each with one follower that takes its entries, and a crash of those who disagree.
  - during: 7s..8500ms
    partition: [[leader, follower], rest]
  - during: 8500ms..10s
    partition: [[leader, follower], rest]
  - during: 9s..10500ms
    crash: leader
  - during: 9500ms..11s
    crash: random(2)

expect:
  - always: safety
  - history: linearizable
  - by: 1500ms
    leader: elected
  - during: 1500ms..3500ms     # the side with the majority goes on
    commits: ">= 20"
  - by: 6s
    leader: elected
    subject: raftsim           # in others a candidate that cannot win may put off the election of one that can
  - during: 6s..7s
    commits: ">= 20"
    subject: raftsim
  - by: 12500ms
    leader: elected
  - during: 12500ms..14s
    commits: ">= 40"
  - by: end
    replicas: identical
  - sometimes:
      - logs-diverge
      - logs-diverge-over-terms
      - conflict-truncated
      - earlier-term-committed
      - minority-leader-steps-down
      - partition-with-writes
      - restart-catches-up
      - retry-deduplicated
