# Shows: `clients` as an end of a cut. The leader and its followers hear each other, and no client reaches the leader: it stays in office, and nothing
# is written. Raft has no remedy for that, since followers have no reason to elect another. Clients that ask the followers are sent to the leader. When the
# cut ends, they go on.
#
# Wrong would be: a write that is acknowledged meanwhile, or clients that never find back to the leader.
name: leader-cut-from-clients
about: Clients do not reach the leader while its followers do; nothing is committed until the cut ends.
duration: 20s
seeds: 1..200

cluster:
  nodes: 3

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 5s..10s
    cut: {from: clients, to: leader}
  - during: 12s..14s           # it hears them, and they do not hear it
    cut: {from: leader, to: clients}

expect:
  - always: safety
  - history: linearizable
  - during: 5500ms..10s
    commits: "== 0"
    elections: "== 0"
  - during: 10s..12s
    commits: ">= 50"
  - during: 12500ms..14s       # a request whose answer is lost is sent again, and takes effect once
    commits: "< 200"
  - during: 14500ms..20s
    commits: ">= 100"
  - by: end
    replicas: identical
