# A fixed bug of raftd. stale-members.mutant reverts the fix, and TestRaftdConfirmsItsMembers supplies the actions and
# checks their outcomes.
#
# n1 leads and is cut off, and its slow clock delays its step-down. The others demote it and add n9. The bug: n1 then
# confirmed its own promotion, and denied that n9 is a member.
name: stale-members
duration: 45s
seeds: 1
cluster: {nodes: 3, election_timeout: 10s..12s, heartbeat: 500ms, pre_vote: true}
timeline:
  - {during: 0s..40s, clock: {drift: 25%}, on: n2}   # its timer never fires with another, so no vote splits
  - {at: 14s, transfer: n1}
  - {during: 15s..40s, partition: [[n1], [n2, n3]]}
  - {during: 15s..40s, clock: {drift: -50%}, on: n1}
  - {at: 27500ms, run: add, on: n2}
  - {at: 27500ms, run: demote, on: n2}
  - {at: 31500ms, run: promote, on: n1}
  - {at: 29s, run: remove, on: n1}
