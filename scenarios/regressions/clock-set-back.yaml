# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. clock-set-back.mutant reverts the fix and makes this scenario fail.
#
# n1 is down, and n2's clock jumps back to before n1's last heartbeat. The bug: n2 considered n1 alive and rejected
# n3's pre-votes until its clock caught up.
name: clock-set-back
about: A follower whose clock jumps back still grants pre-votes.
duration: 3s
seeds: 1..200
cluster:
  nodes: 3
  pre_vote: true
network:
  latency: 5ms
timeline:
  - at: 0s
    timeout: n1
  - at: 500ms
    crash: n1
  - at: 600ms
    clock: {jump: -10s}
    on: n2
expect:
  - always: safety
  - by: 3s
    leader: elected
