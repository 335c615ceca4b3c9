# n4 replaces n2 while n3 is cut off, so n3 campaigns in vain and its term runs ahead. After n1 fails, n4 needs the vote
# of n3. n3 ignores requests of a lower term, and does not send its own to n4, which it has never heard of.
name: ignored-newcomer
about: A node ignores a newcomer's vote requests without telling it the current term, so a majority elects no leader.
duration: 30s
seeds: 1..20
subject: etcd v3.7.0
cluster: {nodes: 3, check_quorum: true}
network: {latency: 1ms}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 500ms..19s, partition: [[n3], rest]}
  - {at: 600ms, join: {nodes: n4, instead_of: n2}}
  - {at: 19s, crash: [n1, n2]}
expect:
  - {by: end, leader: elected}
  - violates: leader-elected
