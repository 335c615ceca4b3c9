# yaml-language-server: $schema=../schema.json
#
# Source: Raft dissertation, chapter 9.
#
# The simulated WAN of chapter 9 of Ongaro's dissertation: fresh election timers, instant disks, and one node down from
# the start. The election time is the first_leader measurement.
# scenarios/timeouts/README.md compares it with the published results.
#
# Catches: elections that take many rounds although timeouts are ten times the latency.
name: dissertation-wan
about: The election-time experiment of the Raft dissertation, on a WAN with one node down.
duration: 5s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 300ms..600ms
  heartbeat: 150ms

network:
  latency: 30ms..40ms

timeline:
  - {at: 0s, crash: n5}
  - {at: 0s, disk: {sync: 0s}}

expect:
  - always: safety
  - {by: end, leader: elected}
