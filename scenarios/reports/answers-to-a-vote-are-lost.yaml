# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/vesoft-inc/nebula/pull/2419.
#
# The report: the votes that a candidate gets do not arrive. It asked again in the same term, and those who had voted
# for it refused it as if it were somebody else.
#
# Wrong would be: a cluster that elects nobody once votes arrive again.
name: answers-to-a-vote-are-lost
about: Votes that are lost on their way cost an election and no more.
duration: 10s
seeds: 1..200

cluster:
  nodes: 3

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 3s..7s
    crash: leader
  - during: 3s..5s
    network: {loss: 100%, messages: [RequestVoteReply]}

expect:
  - always: safety
  - history: linearizable
  - during: 3500ms..5s
    commits: "== 0"
  - during: 6s..7s
    commits: ">= 10"
  - by: end
    replicas: identical
