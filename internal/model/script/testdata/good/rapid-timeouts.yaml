name: rapid-timeouts
about: Election timers shorter than a round trip for a while.
duration: 12s
timeline:
  - during: 2s..6s
    timeouts: {election: 5ms..20ms}
    on: all
  - during: 7s..8s
    timeouts: {heartbeat: 500us, election: 1ms}
    on: [leader, random(1)]
  - during: 7s..8s
    network: {latency: 20ms..40ms, reorder: 0.5%, duplicate: 100%}
    on: followers
expect:
  - during: 2s..6s
    elections: ">= 10"
  - by: 10s
    leader: elected
  - commits: "== 0"
