# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. learner-ahead-of-the-voters.mutant reverts the fix and makes this scenario
# fail.
#
# Leader n2 promotes n4 and crashes before replicating the change. n1 takes over with n4 as a learner, sends an entry
# only to n4, and crashes permanently. n2 restarts and needs three of four votes. The bug: n4 had the longest log and
# rejected n2, but did not campaign as a learner, so no leader was ever elected.
name: learner-ahead-of-the-voters
about: A learner's log never blocks an election.
duration: 4s
seeds: 1..200
cluster:
  nodes: 3
  election_timeout: 200ms..300ms
network:
  latency: 10ms
timeline:
  - at: 0s
    timeout: n2
  - at: 500ms
    join: n4
  - during: 585ms..1s          # n2 learns that n4 has caught up, but can no longer send
    cut: {from: n2, to: rest}
  - during: 620ms..1200ms
    crash: n2
  - at: 650ms
    timeout: n1
  - during: 665ms..1s
    cut: {from: n1, to: n3}
  - at: 690ms
    crash: n1
expect:
  - always: safety
  - by: 4s
    leader: elected
  - by: end
    members: [n1, n2, n3, n4]
