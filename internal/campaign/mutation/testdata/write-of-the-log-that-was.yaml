# A leader that is cut off writes more than the others commit meanwhile. When it is back, it gets a snapshot in place of all that,
# amid elections and with a slow disk: a write that began before then ends after.
name: write-of-the-log-that-was
duration: 1500ms
cluster:
  election_timeout: 20ms..40ms
  heartbeat: 5ms
  snapshot_every: 5
network: {latency: 1ms}
clients:
  count: 10
  rate: 20/s
  mix: {put: 100%}
  timeout: 400ms
timeline:
  - during: 500ms..1s
    partition: [[leader], rest]
  - at: 505ms
    burst: {requests: 300, within: 300ms}
  - at: 500ms
    disk: {sync: 1ms..50ms}
  - repeat: 10
    every: 10ms
    timeline:
      - at: 1010ms
        timeout: followers
expect:
  - always: safety
