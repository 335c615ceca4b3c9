# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. learner-with-a-new-disk.mutant reverts the fix and makes this scenario
# fail.
#
# A voter is demoted to a learner, wiped, and promoted again. The bug: the leader waited for its previous incarnation.
name: learner-with-a-new-disk
about: A wiped learner can be promoted.
duration: 1010ms
seeds: 1..200
needs: demotion
cluster:
  nodes: 2
network:
  latency: 5ms
timeline:
  - at: 0s          # split votes could delay the demotion beyond the wipe, which would cost the majority
    timeout: n1
  - at: 0s
    join: {nodes: n2, as: learner}
  - at: 500ms
    wipe: n2
  - at: 1s
    join: n2
expect:
  - always: safety
  - members: [n1, n2]
