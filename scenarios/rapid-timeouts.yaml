# yaml-language-server: $schema=./schema.json
#
# For three seconds, election timeouts are shorter than a round trip. Candidates time out before their votes arrive,
# terms rise quickly and leaders are short-lived. Then the timeouts return to normal and a stable leader emerges.
#
# Catches: two leaders in one term; two votes by one node in a term; a committed entry that is lost; no stable leader
# afterwards.
name: rapid-timeouts
about: Election timeouts drop below the round-trip time, then recover.

duration: 7s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 5ms..15ms

clients:
  count: 2
  rate: 20/s
  keys: 4
  timeout: 200ms

timeline:
  - during: 2s..5s
    timeouts: {election: 5ms..20ms}
    on: all

expect:
  - always: safety
  - history: linearizable
  - by: 2s
    leader: elected
  - during: 2s..5s
    terms: ">= 60"             # elections all the time
  - by: 6s
    leader: elected
  - during: 6s..7s             # a stable leader commits
    terms: "== 0"
    elections: "== 0"
    commits: ">= 15"
  - by: end
    replicas: identical
  - sometimes: [split-vote, term-changes, logs-diverge, conflict-truncated, earlier-term-committed]
