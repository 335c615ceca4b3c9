# A lease rests on what a majority has promised, and nobody who made such a promise may forget it by a restart (Raft dissertation
# §6.4.1; the promise is in memory only, so that who boots keeps to it for as long as one can last). The leader is cut off, and all
# who answered it crash, are back at once, and one of them, whose timer fires, would be elected. Clients go on to read at the old leader.
#
# Wrong would be: somebody elected, or only stood for, while the lease of the leader before can last; a read served by that one after
# the next has answered a write.
name: lease-over-restarts
about: Those who promised the leader to elect no other restart, and keep to it.
duration: 7s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 300ms..400ms
  heartbeat: 40ms
  check_quorum: true
  reads: lease
  lease: 300ms

network:
  latency: 1ms..4ms

clients:
  count: 8
  rate: 40/s
  keys: 1
  mix: {get: 85%, put: 15%}
  timeout: 200ms

timeline:
  - repeat: 4
    every: 1500ms
    timeline:
      - during: 1s..1600ms
        partition: [[leader], rest]
      - during: 1005ms..1020ms
        crash: followers
      - at: 1060ms                # all keep to the leader for 240 ms more
        timeout: follower
      - at: 1070ms
        burst: {requests: 30, within: 100ms}

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..7s
    elections: ">= 3"
    commits: ">= 100"
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [read-by-lease, term-changes]
