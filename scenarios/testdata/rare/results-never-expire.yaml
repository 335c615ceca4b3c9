# Many clients read one large value through the log, so each of their sessions keeps it as its result. The leader must
# expire the oldest sessions long before session_ttl, and no more of them than the limit on results requires.
name: results-never-expire
duration: 2s
seeds: 1..3 # a run is costly, and each of these catches the mutant
cluster: {nodes: 3, session_ttl: 1h}
clients: {count: 90, rate: 1/s, keys: 1, mix: {get: 95%, put: 5%}, value_size: 1MiB}
timeline:
  - {at: 10ms, timeout: n1}
expect:
  - history: linearizable
  - replicas: identical
  - sometimes: [session-expired]
