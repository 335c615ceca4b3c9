# Two leaders each remove one of four voters (dissertation §4.1, as corrected in 2015). n1 appends its change while it
# is cut off. n3 wins the next term, but its entries reach only n4, so it must not start a change of its own: n3 and n4
# would commit it, and n1 and n2, a majority of n1's voters, would then elect a leader without it.
#
# Catches: a leader that changes the voters before it has committed an entry of its own term.
name: two-changes
about: Two leaders each remove one of four voters, and their majorities do not meet.
duration: 2s
seeds: 1..200

cluster:
  nodes: 4
  election_timeout: 10s..20s    # only the timeline starts elections
  heartbeat: 50ms

network:
  latency: 2ms

clients:
  count: 1
  rate: 0/s

timeline:
  - at: 0s
    timeout: n1
  - at: 50ms
    burst: 1
  - during: 400ms..900ms
    cut: {from: n1}
  - during: 400ms..900ms
    cut: {to: n1}
  - at: 450ms
    remove: n4
    once_at: n1
  - during: 550ms..900ms        # n2 votes for n3, but gets none of its entries
    cut: {from: n3, to: n2, messages: AppendEntries}
  - at: 600ms
    timeout: n3
  - at: 750ms
    remove: n2
  - during: 900ms..1500ms
    partition: [[n1, n2], [n3, n4]]
  - at: 1100ms
    timeout: n1

expect:
  - always: safety
  - history: linearizable
