# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. slow-disk-acknowledges.mutant reverts the fix and makes this scenario
# fail.
#
# Entries arrive faster than the disks write. The bug: pending acknowledgements were merged into one that always
# waited for the newest entry, so nothing committed until the window was full.
name: slow-disk-acknowledges
about: Followers with slow disks keep acknowledging under load.
duration: 1200ms
seeds: 1..200
needs: group_commit
cluster:
  nodes: 3
network:
  latency: 1ms
clients:
  count: 400
  rate: 2/s
  mix: {put: 100%}
timeline:
  - at: 0s
    disk: {sync: 20ms}
expect:
  - always: safety
  - during: 600ms..1200ms
    commits: ">= 300"
