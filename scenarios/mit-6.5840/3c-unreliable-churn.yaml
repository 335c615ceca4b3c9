# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3C, TestUnreliableChurn3C.
#
# The lab: three clients write all the time, while servers drawn at random are cut off, crash, and come back, each a little
# sooner than the cluster settles. The network loses and delays all the while. At the end everybody is back, and every value
# that a client was told of is in the log.
#
# Wrong would be: an acknowledged value that is gone; one that is there twice; a cluster that does not
# recover from so many changes one upon the other.
name: mit-3c-unreliable-churn
about: Servers are cut off, crash and come back while three clients write, on a network that loses messages.

duration: 15s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..27ms
  loss: 10%

clients:
  count: 3
  rate: 40/s
  keys: 3
  mix: {get: 20%, put: 30%, append: 30%, cas: 20%}
  timeout: 200ms

timeline:
  - repeat: 10                 # three beats that drift against each other
    every: 1200ms
    timeline:
      - during: 1s..1900ms
        crash: random(1)
  - repeat: 6
    every: 1900ms
    timeline:
      - during: 1300ms..2700ms
        crash: random(1)
  - repeat: 11
    every: 1s
    timeline:
      - during: 1700ms..2400ms
        partition: [[random(1)], rest]
  - at: 13s                    # the network is well again
    network: {latency: 1ms..3ms, loss: 0%}

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..13s
    commits: ">= 40"
    subject: raftsim           # in others a candidate that cannot win may put off the election of one that can
  - by: 14s
    leader: elected
  - during: 14s..15s
    commits: ">= 100"
  - by: end
    replicas: identical
  - sometimes:
      - leader-crashed
      - term-changes
      - restart-catches-up
      - partition-with-writes
      - minority-leader-steps-down
      - logs-diverge
      - conflict-truncated
      - retry-deduplicated
