# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/vesoft-inc/nebula/pull/2419.
#
# Reported bug: a candidate's vote replies were lost. It retried in the same term, and the nodes that had voted for it
# rejected the retry.
#
# Catches: no leader after vote replies are delivered again.
name: answers-to-a-vote-are-lost
about: Lost vote replies cost only one election.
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
