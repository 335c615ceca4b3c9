# A member that replaces a lost one at the same address takes its ID from the first peer that answers. n2 has missed
# the replacement, so n1 starts under the removed ID, and exits once another member tells it so.
name: stale-member-list
duration: 15s
cluster: {nodes: 5, election_timeout: 500ms..1s, pre_vote: true}
timeline:
  - {during: 3s..12s, partition: [[n1, n2], rest]}
  - {during: 4s..5s, wipe: n1}
  - {at: 6s, join: n1}
expect:
  - always: safety
