# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestConcurrentStarts3B.
#
# Five commands are submitted at the same time. Each commits at its own index, all in one term.
#
# Catches: two commands at one index; a command committed twice; so many messages that an election is triggered.
name: mit-3b-concurrent-starts
about: Five concurrent commands each commit once.

duration: 3s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  rate: 0/s
  keys: 1
  mix: {append: 100%}          # the value shows which of them took effect, and how often

timeline:
  - at: 1s
    burst: 1
  - at: 1500ms
    burst: 5
  - at: 2s
    burst: 20

expect:
  - always: safety
  - history: linearizable
  - elections: "== 1"
  - during: 1s..1100ms
    commits: "== 1"
  - during: 1500ms..1600ms
    commits: "== 5"
  - during: 1500ms..1600ms
    rpcs: "<= 32"              # one for each command to each follower and its answer, and two or three heartbeats
  - during: 2s..2100ms
    commits: "== 20"
  - during: 2s..2100ms
    rpcs: "<= 88"
  - by: end
    replicas: identical
