# A leader that reads by lease hands leadership over, and hears of nobody from that moment on (Raft dissertation §6.4.1,
# §3.10). Whoever it told to stand for election wins at once: a request that says the leader itself wants it passes
# over the promises that the lease rests on. So the lease has to end when the message leaves, though the clock says otherwise.
#
# Wrong would be: a read served by the old leader after the new one has answered a write.
name: lease-handed-over
about: A leader gives up its lease together with its office, although no clock ran out and it hears of nobody who won.
duration: 16s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 200ms..300ms
  heartbeat: 40ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 200ms

network:
  latency: 1ms..4ms

clients:
  count: 8
  rate: 40/s
  keys: 1
  mix: {get: 85%, put: 15%}
  timeout: 200ms

timeline:
  - repeat: 10
    every: 1500ms
    timeline:
      - at: 1s
        transfer: follower
      - during: 1s..1300ms
        cut: {from: followers, to: leader}
      - at: 1020ms                # clients who find the new leader
        burst: {requests: 30, within: 100ms}

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..16s
    elections: ">= 5"
    commits: ">= 300"
  - by: end
    leader: elected
  - by: end
    replicas: identical
