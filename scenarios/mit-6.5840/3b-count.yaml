# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestCount3B.
#
# The lab allows 30 RPCs for the first election, 42 for a dozen concurrent commands, and 60 for an idle second. This
# scenario counts a request and its reply as two messages.
#
# Catches: excessive vote requests, appends or heartbeats.
name: mit-3b-count
about: An election, a dozen commands and an idle second each take few messages.

duration: 4s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  rate: 0/s
  keys: 4
  mix: {put: 100%}

timeline:
  - at: 1500ms
    burst: 12

expect:
  - always: safety
  - history: linearizable
  - elections: "== 1"
  - during: 0s..500ms          # an election or two, and a leader's heartbeats since
    rpcs: "<= 60"
  - during: 0s..500ms
    rpcs: ">= 4"
  - during: 1500ms..1600ms
    commits: "== 12"
  - during: 1500ms..1600ms
    rpcs: "<= 56"              # one for each command to each follower, and two heartbeats; the lab allows 84
  - during: 2s..3s
    rpcs: "<= 120"             # twenty heartbeats to two followers, plus slack
  - during: 2s..3s
    rpcs: "<= 84"
  - during: 3s..4s
    rpcs: "<= 120"
    commits: "== 0"
  - during: 3s..4s
    rpcs: "<= 84"
  - by: end
    replicas: identical
