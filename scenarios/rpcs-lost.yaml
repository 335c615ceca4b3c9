# Shows: `messages`. RPCs of one kind are lost, cut or held while all others pass: a third of the AppendEntries, then every request for a vote of one
# node, then the acknowledgements on their way to the leader, which arrive all at once in the end.
#
# Wrong would be: a leader that counts what was not acknowledged, or never sends again what was lost.
name: rpcs-lost
about: RPCs of one kind are lost, cut or held while all others pass, and the cluster goes on.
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
  - during: 6s..9s             # n1 stands for election, and nobody hears of it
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
