# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. promise-of-an-earlier-attempt.mutant reverts the fix and makes this
# scenario fail.
#
# While n1 is silent, n3 grants n2 a pre-vote, and the reply is delayed. n1 returns, and n2 starts another pre-vote
# round. The bug: n2 counted the stale reply, became a candidate and deposed n1.
name: promise-of-an-earlier-attempt
about: A pre-vote from an earlier round is ignored.
duration: 2s
seeds: 1..200
cluster:
  nodes: 3
  election_timeout: 200ms..24h
  pre_vote: true
network:
  latency: 5ms
timeline:
  - at: 0s
    timeout: n1
  - during: 1s..1500ms
    pause: n1
  - during: 1200ms..1600ms
    hold: {from: n3, to: n2}
  - at: 1250ms
    timeout: n2
  - at: 1590ms
    timeout: n2
expect:
  - always: safety
  - during: 500ms..2s
    terms: "== 0"
    subject: raftsim   # in other Rafts a pre-vote stays valid for the whole term
