# Demonstrates `messages`. Faults hit one kind of RPC at a time: a third of AppendEntries are lost, then one node's
# vote requests are blocked, then acknowledgements to the leader are held and delivered together.
#
# Catches: a leader that counts unacknowledged entries, or never resends lost ones.
name: rpcs-lost
about: RPCs of one kind are lost, blocked or held while the rest are delivered.
duration: 16s
seeds: 1..200

cluster:
  nodes: 5

clients:
  count: 4
  rate: 30/s
  keys: 4

timeline:
  - during: 2s..5s
    network: {loss: 30%, messages: [AppendEntries]}
  - during: 6s..9s             # n1 campaigns, but its requests are dropped
    cut: {from: n1, to: [n2, n3, n4, n5], messages: [RequestVote]}
  - at: 7s
    timeout: n1
  - during: 10s..11s
    hold: {from: followers, to: leader, messages: [AppendEntriesReply]}

expect:
  - always: safety
  - history: linearizable
  - during: 2s..5s
    commits: ">= 50"
  - during: 11s..16s
    commits: ">= 100"
  - by: end
    replicas: identical
