# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. learner-becomes-voter-again.mutant reverts the fix and makes this scenario
# fail.
#
# A voter is demoted to a learner and then promoted again. The bug: the leader waited forever to learn its
# incarnation, which was already known.
name: learner-becomes-voter-again
about: A demoted voter can be promoted again.
duration: 1s
seeds: 1..200
needs: demotion
cluster:
  nodes: 2
network:
  latency: 5ms
timeline:
  - at: 0s
    join: {nodes: n2, as: learner}
  - at: 500ms
    join: n2
expect:
  - always: safety
  - members: [n1, n2]
