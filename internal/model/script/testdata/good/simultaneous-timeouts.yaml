name: simultaneous-timeouts
about: All timers fire together, again and again; split votes end.
duration: 10s
seeds: 1..200
timeline:
  - at: 1s
    timeout: leader
  - repeat: 10
    every: 400ms
    timeline:
      - at: 2s
        timeout: all
expect:
  - leader: elected
    within: {terms: 10}
    of: timeout
  - sometimes: [split-vote]
