# Client sessions (Raft paper §8, dissertation §6.3). A retried request is applied once, across leader changes,
# crashes and snapshots. All replicas expire an idle session at the same log index. A client with an expired session
# gets an error, so an old request cannot be applied again.
#
# Catches: an append applied twice because its session expired or was missing from a snapshot; replicas that diverge
# because they expire sessions by their own clocks.
name: sessions
about: Retried requests are applied once across crashes, snapshots and session expiry.
duration: 14s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 100
  snapshot_keep: 10
  snapshot_chunk: 1KiB
  session_ttl: 1s

network:
  latency: 1ms..15ms
  loss: 8%
  duplicate: 3%
  reorder: 3%

clients:
  count: 6
  rate: 2/s                    # often idle for longer than a session lives
  keys: 4
  mix: {get: 20%, put: 20%, append: 50%, cas: 10%}
  timeout: 150ms

timeline:
  - repeat: 3
    every: 4s
    timeline:
      - at: 1500ms
        burst: {requests: 40, within: 500ms}
      - during: 1700ms..2500ms
        crash: leader
      - during: 2600ms..3400ms
        crash: random(2)
      - at: 2900ms
        burst: {requests: 40, within: 300ms}
      - at: 3600ms
        clock: {jump: 3s}      # of one node, which may lead
        on: random(1)

expect:
  - always: safety
  - history: linearizable
  - first_leader: "< 1500ms"   # lost heartbeats can depose a leader at any moment
  - during: 1s..14s
    commits: ">= 100"
  - by: end
    replicas: identical
  - sometimes: [retry-deduplicated, session-expired, snapshot-installed, leader-crashed]
