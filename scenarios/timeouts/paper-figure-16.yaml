# yaml-language-server: $schema=../schema.json
#
# Source: Raft paper §9.3.
#
# The experiment behind Figure 16 of the Raft paper. The leader crashes at a random point of its heartbeat interval, and
# two of the four followers have shorter logs and cannot win. The paper's cluster had gigabit Ethernet, so its
# broadcast time of 15 ms was nearly all disk time. It gives no time for one sync, so the one below is fitted.
# scenarios/timeouts/README.md compares the failover measurement with the published results.
#
# Catches: a node with a shorter log that wins, or that keeps the others from winning.
name: paper-figure-16
about: The leader-crash experiment of the Raft paper's Figure 16, with two followers that cannot win.
duration: 2s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 75ms

network:
  latency: 100us..300us

clients: {rate: 0/s, mix: {put: 100%}, value_size: 1KiB}

timeline:
  - {at: 0s, disk: {sync: 1ms..3ms}}
  - {during: 0s..300ms, timeouts: {election: 300ms..600ms}}    # n1 wins, however short the timeouts under test
  - {at: 0s, timeout: n1}
  # n4 and n5 miss one entry. They still receive heartbeats, but n1 never learns that they are behind.
  - {at: 100ms, network: {from: n1, to: [n4, n5], loss: 100%, above: 1KiB}}
  - {at: 100ms, cut: {from: [n4, n5], to: n1}}
  - {at: 100ms, burst: 1}
  - {at: 450ms..600ms, crash: n1}                              # a whole number of heartbeat intervals

expect:
  - always: safety
  - {during: 100ms..450ms, leader: n1}
