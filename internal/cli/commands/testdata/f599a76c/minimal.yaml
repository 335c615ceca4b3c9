# leader-elected: no leader was ever elected.
# Shrunk from impatient.yaml with seed 3.
# It fails with this seed.
# Cause, as in the original run: a split vote.
name: impatient-shrunk
duration: 300ms
seeds: 3
cluster:
  nodes: 3
  election_timeout: 150ms..170ms
  heartbeat: 50ms
network:
  latency: 5ms
expect:
  - by: 300ms
    leader: elected
  - violates: leader-elected
