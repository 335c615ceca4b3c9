# yaml-language-server: $schema=./schema.json
name: basic-election
about: >
  All start as followers, one times out and becomes leader.
  Wrong would be two leaders in a term, or none.
duration: 5s
cluster: {nodes: 5}
timeline: []
expect:
  - always: safety
  - by: 1s
    leader: elected
  - elections: ">= 1"
    terms: "< 10"
  - sometimes: leader-elected
