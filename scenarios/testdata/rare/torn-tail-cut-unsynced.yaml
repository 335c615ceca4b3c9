# A crash tears n3's last write, and its next write starts a new segment. The bytes that recovery has cut off must not
# return at the next crash. The surviving sectors are random, so this is repeated.
name: torn-tail-cut-unsynced
duration: 3s
cluster: {nodes: 3, election_timeout: 10s, heartbeat: 20ms, segment_bytes: 1B}
network: {latency: 1ms}
clients: {count: 1, rate: 40/s, mix: {put: 100%}, value_size: 2KiB}
timeline:
  - {at: 10ms, timeout: n1}
  - {at: 100ms, disk: {sync: 1ms..30ms, order: any}, on: n3}
  - repeat: 28
    every: 100ms
    timeline:
      - {during: 150ms..155ms, crash: n3}
