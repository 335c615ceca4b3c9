# A clustered ovsdb-server, from Debian's openvswitch-common. n1 creates the cluster, and the others join it.
name: ovsdb
size: 3
election_timeout: 1s..2s
command: [ovsdb-server, kv.db, "--remote=ptcp:6641", --unixctl=/tmp/ovsdb.ctl, "-vconsole:info"]
peer: "tcp:{ip}:6643"
init: [{command: [ovsdb-tool, join-cluster, kv.db, KV, "tcp:{ip}:6643", "{others|args}"], creates: kv.db}]
nodes:
  n1: {init: [{command: [ovsdb-tool, create-cluster, kv.db, kv.ovsschema, "tcp:{ip}:6643"], creates: kv.db}]}
client: {command: [/usr/bin/python3, -S, client.py, "{ip}"]}
