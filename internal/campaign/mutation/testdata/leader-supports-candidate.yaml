name: leader-supports-candidate
about: With PreVote and CheckQuorum, a follower that gets no appends asks an idle leader for pre-votes.
duration: 6s
seeds: 1..40
cluster: {nodes: 3, pre_vote: true, check_quorum: true}
timeline:
  - {during: 2s..4s, cut: {from: leader, to: follower, messages: [AppendEntries]}}
