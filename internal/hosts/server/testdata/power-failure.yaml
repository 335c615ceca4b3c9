# A server that acknowledges writes before it syncs them, as NATS does, loses those of the last five seconds.
name: power-failure
duration: 60s
cluster: {nodes: 3, election_timeout: 4s..9s}
clients: {count: 2, rate: 3/s, keys: 8, timeout: 3s, mix: {get: 75%, put: 25%}}
timeline:
  - {at: 0s, disk: {unsynced: kept}}
  - {at: 15s, disk: {unsynced: lost}}
  - {during: 20s..21s, crash: all}
expect:
  - history: linearizable
