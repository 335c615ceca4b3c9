# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. earlier-node-deposes-the-leader.mutant reverts the fix and makes this
# scenario fail.
#
# n3 requests votes, is wiped and rejoins. Its old request reaches n2 much later. The bug: n2 accepted the term of a
# non-member with a stale log, which deposed the leader.
name: earlier-node-deposes-the-leader
about: A vote request from before a wipe does not depose the leader.
duration: 3s
seeds: 1..200
cluster:
  nodes: 3
  election_timeout: 10s
network:
  latency: 5ms
clients:
  rate: 0/s
timeline:
  - at: 0s
    timeout: n1
  - during: 100ms..2s
    hold: {from: n3, to: n2}
  - during: 105ms..150ms
    cut: {from: n3, to: n1}
  - at: 110ms
    timeout: n3
  - at: 130ms
    wipe: n3
  - at: 1s
    join: {nodes: n3, as: learner}
  - at: 2500ms
    burst: 1
expect:
  - always: safety
  - during: 2050ms..3s
    commits: ">= 1"
    subject: raftsim   # other Rafts need PreVote and CheckQuorum against a node that was removed
