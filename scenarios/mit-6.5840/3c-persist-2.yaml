# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3C, TestPersist23C.
#
# Five rounds: two of five servers are isolated while three commit. Those three are isolated and the first two
# restart, without a quorum. One of the three restarts and joins them, and they commit. Then the last two return.
#
# Catches: a commit by two servers; a committed entry lost when only one of its replicas is in the majority; a leader
# that lacks that entry.
name: mit-3c-persist-2
about: Majorities that overlap in one server alternate, with restarts in between.

duration: 15s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 2
  rate: 20/s
  keys: 2
  mix: {get: 30%, put: 40%, append: 30%}
  timeout: 200ms

timeline:
  - repeat: 5
    every: 2700ms
    timeline:
      - during: 800ms..1500ms  # n4 and n5 miss what the others commit
        crash: [n4, n5]
      - during: 1500ms..3300ms # they return without a quorum
        crash: [n1, n2]
      - during: 1500ms..1900ms
        crash: n3              # n3 has the committed entries

expect:
  - always: safety
  - history: linearizable
  - by: 800ms
    leader: elected
  - during: 1510ms..1900ms     # two of five
    commits: "== 0"
    elections: "== 0"
  - during: 1900ms..3300ms     # and a third, who knows what was committed
    commits: ">= 1"
    elections: ">= 1"
    subject: raftsim           # in other Rafts, a candidate with a stale log may delay the election
  - during: 4210ms..4600ms
    commits: "== 0"
    elections: "== 0"
  - during: 4600ms..6000ms
    commits: ">= 1"
    elections: ">= 1"
    subject: raftsim
  - during: 6910ms..7300ms
    commits: "== 0"
    elections: "== 0"
  - during: 7300ms..8700ms
    commits: ">= 1"
    elections: ">= 1"
    subject: raftsim
  - during: 9610ms..10000ms
    commits: "== 0"
    elections: "== 0"
  - during: 10000ms..11400ms
    commits: ">= 1"
    elections: ">= 1"
    subject: raftsim
  - during: 12310ms..12700ms
    commits: "== 0"
    elections: "== 0"
  - during: 12700ms..14100ms
    commits: ">= 1"
    elections: ">= 1"
    subject: raftsim
  - by: end
    replicas: identical
  - sometimes: [leader-crashed, restart-catches-up, earlier-term-committed, split-vote]
