# yaml-language-server: $schema=./schema.json
#
# Shows: for three seconds every election timer is shorter than a round trip. Candidates
# outrun their own votes, terms race ahead, leaders last for moments. Then the timers are
# long again, and a leader stays.
#
# Wrong would be: two leaders in one term; a vote given twice in a term, which a race of
# terms provokes as little else does; an entry lost that some short-lived leader had committed; no
# stable leader once the timers are long again.
name: rapid-timeouts
about: >
  Election timers shorter than a round trip: many elections, never two leaders in a term, and a
  stable leader once it ends.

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
  - during: 6s..7s             # a leader stays, and works
    terms: "== 0"
    elections: "== 0"
    commits: ">= 15"
  - by: end
    replicas: identical
  - sometimes: [split-vote, term-changes, logs-diverge, conflict-truncated, earlier-term-committed]
