# yaml-language-server: $schema=./schema.json
#
# Recreates Figure 7 of the Raft paper. Three leaders in turn are partitioned from the other nodes but not from their
# clients, so they append entries that cannot commit. The five logs end up with missing entries, extra entries, or
# both. After the network heals, one leader repairs them all. A second round adds crashes, so divergent logs are also
# recovered from disk.
#
# Catches: a committed entry that is overwritten; an entry of an earlier term committed by counting replicas (§5.4.2,
# Figure 8); a leader that lacks committed entries; a follower that keeps a conflicting entry; an acknowledged write
# that was discarded.
name: log-inconsistency
about: Partitioned leaders leave divergent logs; a new leader repairs them.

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
  count: 8                     # several clients keep using the isolated leader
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
  - during: 3500ms..5s         # three of five are isolated: nothing can commit
    partition: [[leader], rest]

  # Two leaders, each with one follower, then a crash of the nodes with divergent logs.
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
  - during: 1500ms..3500ms     # the majority side makes progress
    commits: ">= 20"
  - by: 6s
    leader: elected
  - during: 6s..7s
    commits: ">= 20"
    subject: raftsim           # in other Rafts, a candidate with a stale log may delay the election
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
