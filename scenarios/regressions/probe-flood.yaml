# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. probe-flood.mutant reverts the fix and makes this scenario fail.
#
# The quorum needs n3, which lacks two seconds of its link. That link drops large packets for one second. The bug: the
# leader then sent all missing entries at every heartbeat, and the copies filled the link for long after the fault.
name: probe-flood
about: Copies of a lost probe do not fill the link of a follower that the quorum needs.
duration: 8s
seeds: 1..200
cluster: {nodes: 3, election_timeout: 3s..6s, heartbeat: 100ms, pre_vote: true}
clients: {count: 1, rate: 5/s, keys: 4, mix: {put: 100%}, value_size: 4KiB}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 200ms..1s, crash: n3}
  - {at: 300ms, burst: 100}
  - {at: 900ms, crash: n2}
  - {at: 1s, network: {bandwidth: 256KiB/s, to: n3}}
  - {during: 1s..2s, network: {loss: 100%, above: 1500B, to: n3}}
expect:
  - always: safety
  - {during: 6s..8s, commits: ">= 3", subject: raftsim}
