# etcd 3.4.23 cannot start again if the power fails while it creates its database file.
# Most seeds tear the file.
name: torn-database
duration: 2s
cluster: {nodes: 3, election_timeout: 500ms..1s}
timeline:
  - {during: 0s..100ms, disk: {crash: 1, unsynced: torn}, on: n1}
expect:
  - always: safety
