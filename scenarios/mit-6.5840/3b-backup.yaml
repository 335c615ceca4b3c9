# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestBackup3B.
#
# The leader and one follower are partitioned away and append commands that cannot commit, while the other three
# commit theirs. The second leader and one follower then do the same, while the first pair joins the remaining server
# and commits more. Finally the network heals. The lab uses 50 commands per phase; this scenario uses 100.
#
# Catches: a leader that backs up one entry per round trip; a lost committed entry; a log that keeps conflicting
# entries.
name: mit-3b-backup
about: Logs that diverge over several terms are repaired with few messages.

duration: 6s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  rate: 0/s
  keys: 16
  mix: {put: 100%}
  timeout: 200ms

timeline:
  - at: 100ms                  # n1 leads
    timeout: n1

  - during: 500ms..2s
    partition: [[n1, n2], [n3, n4, n5]]
  - at: 510ms                  # all clients still send to n1
    burst: {requests: 100, within: 20ms}
  - at: 600ms                  # n3 leads the others, who commit them
    timeout: n3

  - during: 2s..4s
    partition: [[n3, n4], [n1, n2, n5]]
  - at: 2010ms
    burst: {requests: 100, within: 20ms}
  - at: 2100ms                 # n5 has every committed entry and leads the most divergent logs
    timeout: n5

expect:
  - always: safety
  - history: linearizable
  - during: 500ms..2s
    commits: ">= 101"          # and a leader's first entry
    elections: "<= 2"
  - during: 500ms..2s
    elections: "== 1"
    subject: raftsim           # in other Rafts, n4 or n5 may win just as n3's timer is fired
  - during: 2100ms..2200ms     # n5 finds where the logs of n1 and n2 match, and sends the rest
    rpcs: "<= 48"
  - during: 2s..4s
    commits: ">= 101"
    elections: "== 1"
  - during: 4s..6s
    rpcs: "<= 350"             # two seconds of heartbeats, and no message for each entry
  - by: 4500ms
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [logs-diverge, conflict-truncated, minority-leader-steps-down]
