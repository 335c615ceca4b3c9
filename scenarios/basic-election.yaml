# yaml-language-server: $schema=./schema.json
#
# Three nodes start as followers with empty logs. The first to time out requests votes and becomes leader. Its
# heartbeats then prevent further elections. One client reads and writes throughout.
#
# Catches: two leaders in one term; no leader within a second; a second election on a lossless network; a follower
# that falls behind because it gets no heartbeats.
name: basic-election
about: Three nodes elect a leader, which stays while a client reads and writes.

duration: 3s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..10ms

clients:
  count: 1
  rate: 20/s
  keys: 2

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 0s..3s
    elections: "== 1"          # the first leader stays
    commits: ">= 30"
  - during: 1s..3s
    terms: "== 0"              # no node campaigns while heartbeats arrive
    rpcs: ">= 80"              # two followers, twenty heartbeats a second
  - by: end
    replicas: identical
  - sometimes: [leader-elected, split-vote]
