# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestBasicAgree3B.
#
# Three commands are submitted in sequence. All servers commit each at the next index, and nothing commits earlier.
#
# Catches: an unexpected commit; a command that takes several indexes, or more than two rounds to reach all servers.
name: mit-3b-basic-agree
about: Three sequential commands commit at the next three indexes on all servers.

duration: 4s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  rate: 0/s                    # only the timeline's requests
  keys: 1
  mix: {put: 100%}

timeline:
  - repeat: 3
    every: 1s
    timeline:
      - at: 1s
        burst: 1

expect:
  - always: safety
  - history: linearizable
  - during: 0s..1s             # a leader's first entry, before any command
    commits: "== 1"
    subject: raftsim           # Figure 2 does not require a no-op
  - during: 1s..1100ms
    commits: "== 1"
  - during: 1100ms..2s
    commits: "== 0"
  - during: 2s..2100ms
    commits: "== 1"
  - during: 2100ms..3s
    commits: "== 0"
  - during: 3s..3100ms
    commits: "== 1"
  - during: 3100ms..4s
    commits: "== 0"
  - commits: "== 4"
  - elections: "== 1"
  - by: end
    replicas: identical
